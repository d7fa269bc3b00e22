package io.processhub.examples.connections;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.LineBasedFrameDecoder;
import io.netty.handler.codec.string.StringDecoder;
import io.netty.handler.flow.FlowControlHandler;
import io.netty.util.concurrent.DefaultThreadFactory;

/** Receives one event per line, and never blocks its event loop. */
class NettyClient implements FeedClient {

    private static final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1,
            new DefaultThreadFactory("feeds", true), NioIoHandler.newFactory());

    @Override
    public AutoCloseable connect(URI url, long after, FeedListener listener) {
        Channel connection = new Bootstrap().group(loops)
            .channel(NioSocketChannel.class)
            .handler(new ChannelInitializer<>() {
                protected void initChannel(Channel channel) {
                    channel.pipeline()
                        .addLast(new LineBasedFrameDecoder(65536), new StringDecoder(), new FlowControlHandler(),
                                new Forwarder(after, listener));
                }
            })
            .connect(url.getHost(), url.getPort())
            .syncUninterruptibly()
            .channel();
        return () -> connection.close().sync();
    }

    private static final class Forwarder extends SimpleChannelInboundHandler<String> {

        private final long after;

        private final FeedListener listener;

        Forwarder(long after, FeedListener listener) {
            this.after = after;
            this.listener = listener;
        }

        public void channelActive(ChannelHandlerContext context) {
            context.writeAndFlush(Unpooled.copiedBuffer(after + "\n", StandardCharsets.UTF_8));
        }

        protected void channelRead0(ChannelHandlerContext context, String event) {
            ChannelConfig config = context.channel().config();
            config.setAutoRead(false);
            listener.onEventAsync(event).thenRun(() -> config.setAutoRead(true));
        }

        public void channelInactive(ChannelHandlerContext context) {
            listener.onDisconnect(new IOException("The connection was closed"));
        }

        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            listener.onDisconnect(cause);
        }

    }

}
