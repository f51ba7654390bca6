using System.Collections;
using Dcron.ManPages;
using Dcron.Node.Setup;

namespace Dcron.Node;

/// <summary>The commands and options of dcrond.</summary>
internal sealed class NodeSyntax
{
    private const string Description = """
        dcrond - a node of Dcron, the distributed cron.

        Later settings override earlier ones: built-in defaults, each --config FILE, the environment
        (DCRON__HTTP__PORT=8081 sets dcron.http.port: two underscores become a dot, one becomes a dash), each --set.
        A node.conf written by init or join in the data directory overrides the --config files. Default file: single.conf.

        Signals (not on Windows):
          SIGTERM, SIGINT   shut down gracefully; a second SIGINT exits immediately
          SIGHUP            reload the configuration
          SIGUSR2           exit for a restart; with dcron.executor.orphans = adopt, commands keep running

        Examples:
          dcrond                                             one node, SQLite under ./data, HTTP on 127.0.0.1:8080
          dcrond --crontab /app/crontab                      run one crontab and log its output, as in a container
          dcrond init --service --store etcd                 set up and start the first node of a cluster
          dcrond --set dcron.http.port=8081 --set dcron.data-dir=/var/lib/dcron
          dcrond --config executor.conf --config /etc/dcron/node.conf
          dcrond --config node.conf --print-config           print the effective configuration, secrets masked
        """;

    public NodeSyntax(IDictionary environment, TimeProvider clock)
    {
        var setup = new SetupCommands(Options, environment, clock);
        Root = new RootCommand(Description)
        {
            Options.ConfigOption,
            ConfigIfExistsOption,
            Options.SetOption,
            Options.DataDirOption,
            CrontabOption,
            PrintConfigOption,
            setup.CreateInitCommand(),
            setup.CreateJoinCommand(),
            setup.CreateAdminTokenCommand(),
            CertifyVerb.Create(clock),
            new StoreCommands(Options, environment, clock).Create(),
            new ServiceCommands(Options, clock).Create(),
        };
        foreach (var flag in WebhookFlags.SelectMany(hook => hook.Options))
            Root.Add(flag);
        // Without its own action, the root command would require a subcommand.
        Root.SetAction(_ => { });
        new ManPage("dcrond", 8, "a node of Dcron, the distributed cron", _ => null).AddTo(Root);
    }

    public RootCommand Root { get; }

    public NodeOptions Options { get; } = new();

    public Option<string?> CrontabOption { get; } =
        new("--crontab")
        {
            Description = "Watch and run one user crontab, and log its jobs' output (dcron.crontabs.file)",
            HelpName = "FILE",
        };

    public Option<bool> PrintConfigOption { get; } =
        new("--print-config") { Description = "Print the effective configuration and exit" };

    public Option<string?> ConfigIfExistsOption { get; } =
        new("--config-if-exists") { Description = "Like --config, but optional after init or join", HelpName = "FILE" };

    public DkronFlags[] WebhookFlags { get; } =
    [new("webhook", "after each run"), new("pre-webhook", "when a run starts")];
}
