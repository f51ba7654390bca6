using Dcron.Testing.Processes;

namespace Dcron.SystemTests.Packages.Upgrades;

/// <summary>An empty store on loopback, and how a node is pointed at it.</summary>
internal sealed class Store : IAsyncDisposable
{
    public const string Sqlite = "single", Etcd = "etcd", PostgreSql = "postgresql";

    private readonly Scratch scratch = new();
    private readonly int port = FreePorts.Next();
    private readonly string kind;
    private RunningCommand? server;

    private Store(string kind) => this.kind = kind;

    public string Config => $"{kind}.conf";

    public string[] Settings => kind switch
    {
        Etcd =>
        [
            $"akka.persistence.etcd.endpoints=http://127.0.0.1:{port}", "akka.persistence.etcd.deadline=25s", "akka.persistence.etcd.attempt-timeout=20s",
            "akka.persistence.etcd.connect-timeout=15s", "akka.persistence.etcd.keep-alive-timeout=20s",
        ],
        PostgreSql => [$"dcron.postgresql.connection-string=Host=127.0.0.1;Port={port};Database=postgres;Username=dcron;Timeout=60"],
        _ => [],
    };

    public static async Task<Store> StartAsync(string kind)
    {
        var store = new Store(kind);
        if (kind == Etcd) await store.StartEtcdAsync();
        if (kind == PostgreSql) await store.StartPostgreSqlAsync();
        return store;
    }

    public async ValueTask DisposeAsync()
    {
        // Killed, PostgreSQL would leave its shared memory behind.
        if (kind == PostgreSql) await server!.StopAsync("QUIT");
        if (server is not null) await server.DisposeAsync();
        scratch.Dispose();
    }

    private Task StartEtcdAsync()
    {
        var (clients, peers) = ($"http://127.0.0.1:{port}", $"http://127.0.0.1:{FreePorts.Next()}");
        server = new Command(
            "etcd", "--data-dir", scratch.Folder, "--listen-client-urls", clients, "--advertise-client-urls", clients,
            "--listen-peer-urls", peers, "--initial-advertise-peer-urls", peers, "--initial-cluster", $"default={peers}").Start();
        return server.SaysAsync("ready to serve client requests");
    }

    private async Task StartPostgreSqlAsync()
    {
        if (Environment.IsPrivilegedProcess) await new Command("chown", "nobody", scratch.Folder).OutputAsync();
        await OfPostgreSql("initdb", "-U", "dcron", "-A", "trust", "-E", "UTF8", "--locale=C", "--no-sync").OutputAsync();
        server = OfPostgreSql("postgres", "-p", $"{port}", "-h", "127.0.0.1", "-k", "", "-c", "fsync=off").Start();
        await server.SaysAsync("ready to accept connections");
    }

    // It refuses to run as root, and Debian keeps it off the PATH.
    private Command OfPostgreSql(string program, params string[] arguments)
    {
        const string debian = "/usr/lib/postgresql";
        string[] account = Environment.IsPrivilegedProcess ? ["setpriv", "--reuid=nobody", "--regid=65534", "--clear-groups"] : [];
        var path = Directory.Exists(debian) ? Path.Combine(Directory.GetDirectories(debian).Max()!, "bin", program) : program;
        return new Command("env", [.. account, path, "-D", scratch.Folder, .. arguments]) { Folder = "/" };
    }
}
