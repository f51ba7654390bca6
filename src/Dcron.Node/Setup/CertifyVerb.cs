using Dcron.Node.Certificates;
using Dcron.Node.Hocon;

namespace Dcron.Node.Setup;

/// <summary><c>dcrond certify</c>: creates the <c>dcron.trust</c> files for declarative deployments, where nodes cannot
/// be invited.</summary>
internal static class CertifyVerb
{
    private const string AuthorityKeyFile = "authority.pem",
        RootCertificateFile = "ca.pem";
    private const int MaxNameLength = 64;
    private const UnixFileMode WorldReadableMode =
        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    // The longest lifetime that all browsers accept.
    private static readonly TimeSpan CertificateLifetime = TimeSpan.FromDays(820);

    public static Command Create(TimeProvider clock)
    {
        var folder = new Argument<string>("FOLDER")
        {
            Description = "Output directory for ca.pem, NAME.pem for each node, and authority.pem (the CA key)",
        };
        var nodes = new Argument<string[]>("HOST")
        {
            Description =
                "A node's host name (its first label is the node name), or NAME-* for all linked executors with that name prefix",
            Arity = ArgumentArity.OneOrMore,
        };
        var more = new Option<string[]>("--address")
        {
            Description = "Extra host name or IP address for all these nodes; may be repeated",
            HelpName = "HOST",
        };
        var executor = new Option<bool>("--executor")
        {
            Description = "These nodes are only executors, so the CLI must not send them tokens; implied by NAME-*",
        };
        const string description = "Issue certificates in advance for nodes in containers; run it again to renew them";
        var command = new Command("certify", description) { folder, nodes, more, executor };
        command.SetAction(parsed =>
        {
            var console = parsed.InvocationConfiguration;
            try
            {
                var directory = parsed.GetRequiredValue(folder);
                var hosts = parsed.GetRequiredValue(nodes);
                ImmutableArray<string> roles = parsed.GetValue(executor) ? [NodeRoles.Executor] : [];
                Run(directory, hosts, parsed.GetValue(more) ?? [], roles, clock.GetUtcNow(), console.Output);
                return (int)NodeExitCode.Ok;
            }
            catch (Exception e)
                when (e is StartException or TrustException or IOException or UnauthorizedAccessException)
            {
                console.Error.WriteLine($"dcrond certify: {e.Message}");
                return (int)((e as StartException)?.ExitCode ?? NodeExitCode.StoreUnavailable);
            }
        });
        return command;
    }

    private static void Run(
        string folder,
        string[] nodes,
        string[] more,
        ImmutableArray<string> roles,
        DateTimeOffset now,
        TextWriter output
    )
    {
        ValidateArguments(folder, nodes, more);
        var authorityFile = Path.Combine(folder, AuthorityKeyFile);
        var rootFile = Path.Combine(folder, RootCertificateFile);
        // Never replace an existing CA: running nodes would reject a new CA's certificates.
        var isNew = !File.Exists(authorityFile) && !File.Exists(rootFile);
        var authority = isNew
            ? CertificateAuthority.Create(BuiltInCaTrustFiles.AuthorityName, now)
            : TrustException.ReadFile(authorityFile, CertificateAuthority.FromPem);
        var issued = nodes
            .Select(node => (Node: node, File: Path.Combine(folder, GetFileName(node))))
            .ToDictionary(n => n.File, n => Issue(n.Node, n.File));

        PrivateFile.CreateFolder(folder);
        if (isNew)
            PrivateFile.Write(authorityFile, authority.ToPem());
        WriteContainerReadableFile(folder, rootFile, Pem.Export([authority.Certificate]));
        foreach (var (file, text) in issued)
        {
            WriteContainerReadableFile(folder, file, text);
            output.WriteLine($"{file} is valid until {now + CertificateLifetime:yyyy-MM-dd}.");
        }

        if (isNew)
            output.WriteLine(
                $"Keep {authorityFile} for renewals and do not copy it to any node: anyone who can read it controls the cluster."
            );

        string Issue(string node, string file)
        {
            // Reuse the key, so that a revocation covers all of the node's certificates.
            using var key = File.Exists(file)
                ? TrustException.ReadFile(file, Pem.ReadPrivateKey)
                : CertificateAuthority.NewKey();
            // A renewal without --executor must not let an executor receive tokens.
            var kept = roles.IsEmpty && File.Exists(file) ? TrustException.ReadFile(file, ReadRoles) : roles;
            var identity = new NodeIdentity(NodeIdentity.ExternalClusterId, node.Split('.')[0], kept);
            var publicKey = new PublicKey(key);
            using var certificate = authority.Issue(publicKey, identity, [node, .. more], now, CertificateLifetime);
            return Pem.ExportWithKey(certificate, key);
        }
    }

    private static ImmutableArray<string> ReadRoles(string pem)
    {
        var certificates = new X509Certificate2Collection();
        certificates.ImportFromPem(pem);
        return certificates is [var own, ..] && NodeIdentity.FromCertificate(own) is { } node ? [.. node.Roles] : [];
    }

    private static void ValidateArguments(string folder, string[] nodes, string[] more)
    {
        if (folder is "")
            throw Invalid("FOLDER is empty; specify a directory, such as certificates");
        if (Array.Find(nodes, node => !IsValidHostOrPattern(node)) is { } name)
            throw Invalid($"'{name}' is neither a host name, such as cron-1.example.org, nor of the form worker-*");
        if (Array.Find(more, host => !NodeAddress.IsValidHost(host)) is { } address)
            throw Invalid($"'{address}' is not a valid host name or IP address for a single machine");

        var files = nodes
            .Select(GetFileName)
            .Concat([AuthorityKeyFile, RootCertificateFile])
            .GroupBy(file => file, StringComparer.OrdinalIgnoreCase);
        if (files.FirstOrDefault(same => same.Skip(1).Any()) is { } duplicate)
            throw Invalid($"{duplicate.Key} would be written twice; choose another name");

        static StartException Invalid(string reason) => new(NodeExitCode.UsageError, $"{reason}. Nothing was written.");
    }

    private static bool IsValidHostOrPattern(string node)
    {
        var host = node is [.. var stem, '-', '*'] && !stem.Contains('.') ? stem : node;
        var isDnsName = NodeAddress.IsValidHost(host) && Uri.CheckHostName(host) == UriHostNameType.Dns;
        return isDnsName && node.Split('.')[0].Length <= MaxNameLength;
    }

    private static string GetFileName(string node) => node.Split('.')[0].TrimEnd('*', '-') + ".pem";

    // A container mounts the file without its directory and runs as another user. So the file is world-readable if the
    // directory is private.
    private static void WriteContainerReadableFile(string folder, string file, string text)
    {
        PrivateFile.Write(file, text);
        const UnixFileMode searchable = UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;
        if (!OperatingSystem.IsWindows() && (File.GetUnixFileMode(folder) & searchable) == UnixFileMode.None)
            File.SetUnixFileMode(file, WorldReadableMode);
    }
}
