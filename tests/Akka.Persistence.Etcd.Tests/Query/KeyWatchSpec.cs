using Akka.Event;
using Akka.Persistence.Etcd.Client;
using Akka.Persistence.Etcd.Query;
using Akka.Persistence.Etcd.Tests.Client;
using Akka.Persistence.Etcd.Tests.Servers;
using Google.Protobuf;

namespace Akka.Persistence.Etcd.Tests.Query;

public sealed class KeyWatchSpec(SharedEtcd etcd)
{
    [Fact]
    public async Task Fails_over_when_the_connection_breaks_during_the_watch_request()
    {
        using var breaking = new BreakingServer();
        using var connection = new EtcdConnection(
            Settings.For([breaking.Endpoint, etcd.Endpoint]),
            TimeProvider.System
        );
        if (connection.Current.ToString() != breaking.Endpoint)
            connection.Suspect(connection.Current);
        var key = ByteString.CopyFromUtf8("a");
        var end = ByteString.CopyFromUtf8("b");
        using var watch = new KeyWatch(
            connection,
            "A watch",
            key,
            end,
            startRevision: 0,
            NoLogger.Instance,
            TimeProvider.System
        );

        var news = await watch.ReadNextNotificationAsync(TestContext.Current.CancellationToken);

        Assert.Equal(WatchNotification.Kind.Opened, news.Type);
        Assert.Equal(1, breaking.BrokenRequestCount);
    }
}
