using Dcron.Connectors.Tests.Servers;
using RabbitMQ.Client;

[assembly: AssemblyFixture(typeof(RabbitMqServer))]

namespace Dcron.Connectors.Tests.Servers;

/// <summary>Debian's rabbitmq-server with its own epmd. Both listen only on loopback.</summary>
public sealed class RabbitMqServer : IAsyncLifetime
{
    private readonly ServerFolder folder = new();

    public string Address { get; } = $"127.0.0.1:{FreePorts.Next()}";

    public string TlsAddress { get; } = $"127.0.0.1:{FreePorts.Next()}";

    public string CaFile => folder.Certificate;

    public IChannel Channel { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        var epmd = FreePorts.Next().ToString();
        folder.Start("epmd", ["-d", "-address", "127.0.0.1", "-port", epmd]);
        await folder.WaitForLogAsync("epmd running");
        // The configuration is written in Erlang term format, so that RabbitMQ need not translate a rabbitmq.conf at
        // startup.
        var config = folder.Write(
            "rabbitmq.config",
            $$"""
            [{rabbit, [
              {tcp_listeners, [{"127.0.0.1", {{Address.Split(':')[
                1
            ]}} }]}, {ssl_listeners, [{"127.0.0.1", {{TlsAddress.Split(':')[1]}} }]},
              {ssl_options, [{certfile, "{{folder.Certificate}}"}, {keyfile, "{{folder.Key}}"}]},
              {default_user, <<"clerk">>}, {default_pass, <<"{{Attempt.Password}}">>},
              {handshake_timeout, 300000}, {ssl_handshake_timeout, 300000}, {disk_free_limit, 0}]}].
            """
        );
        // Avoids the wrapper in /usr/sbin, which switches to the service account and its directories.
        folder.Start(
            "/usr/lib/rabbitmq/bin/rabbitmq-server",
            [],
            ("HOME", folder.Root),
            ("ERL_EPMD_ADDRESS", "127.0.0.1"),
            ("ERL_EPMD_PORT", epmd),
            ("ERL_FLAGS", "+S 1 -start_epmd false -kernel inet_dist_use_interface {127,0,0,1}"),
            ("RABBITMQ_NODENAME", "test@localhost"),
            ("RABBITMQ_SERVER_START_ARGS", "-sname test@localhost"),
            ("RABBITMQ_SCHEDULER_BIND_TYPE", "u"),
            ("RABBITMQ_CONFIG_FILE", config),
            ("RABBITMQ_CONF_ENV_FILE", Path.Combine(folder.Root, "none")),
            ("RABBITMQ_ENABLED_PLUGINS_FILE", folder.Write("plugins", "[].")),
            ("RABBITMQ_MNESIA_BASE", folder.Root),
            ("RABBITMQ_LOG_BASE", folder.Root),
            ("RABBITMQ_LOGS", "-")
        );
        await folder.WaitForLogAsync("Server startup complete");
        await folder.WaitForLogAsync("started TLS");
        var factory = new ConnectionFactory
        {
            Uri = new Uri($"amqp://{Address}"),
            UserName = "clerk",
            Password = Attempt.Password,
        };
        factory.HandshakeContinuationTimeout = factory.ContinuationTimeout = Patience;
        factory.AutomaticRecoveryEnabled = false;
        var reader = await factory.CreateConnectionAsync();
        Channel = await reader.CreateChannelAsync();
    }

    public ValueTask DisposeAsync()
    {
        folder.Dispose();
        return default;
    }
}
