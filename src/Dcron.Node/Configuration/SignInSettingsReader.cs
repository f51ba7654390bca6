using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Dcron.Api.SignIn;
using Dcron.Core.Definitions;
using Dcron.Core.Identity;
using Dcron.Node.Hocon;

namespace Dcron.Node.Configuration;

/// <summary>Reads and validates <c>dcron.auth.oidc</c> and <c>dcron.auth.certificates</c>.</summary>
internal sealed class SignInSettingsReader(SettingsReader keys)
{
    private const string Oidc = "dcron.auth.oidc.";
    private const string Machines = Oidc + "machines.";
    private const string Certificates = "dcron.auth.certificates.";
    private const string IssuerKey = Oidc + "issuer";
    private const string ClientKey = Oidc + "client-id";
    private const string AudienceKey = Machines + "audience";
    private const string AuthorityKey = Certificates + "authority";
    private const string IssuerExample = "https://login.example.org/realms/main";

    private static readonly Expected Serials = new("hexadecimal serial numbers", "[\"5F:3A:09\"]", text =>
        ClientCertificateSettings.NormalizeSerial(text).All(char.IsAsciiHexDigit)
    );

    /// <param name="https">Whether this node serves HTTPS itself.</param>
    public SignInSettings Read(bool authRequired, bool https)
    {
        // An operator who sets these keys expects the node to require authentication.
        foreach (var key in new[] { IssuerKey, AuthorityKey }.Where(key => !authRequired && keys.IsSet(key)))
            keys.ReportProblem(
                key,
                "is set, but authentication is disabled on this node; set dcron.auth.mode = required, or remove this setting"
            );
        if (keys.IsSet(AuthorityKey) && !https)
            keys.ReportProblem(
                AuthorityKey,
                "requires HTTPS on this node; run 'dcrond init', or set dcron.http.tls.certificate"
            );
        return new SignInSettings(ReadIssuer(), ReadUserSignIn(), ReadMachineSignIn(), ReadClientCertificates());
    }

    private Uri? ReadIssuer()
    {
        var used = keys.IsSet(ClientKey) || keys.IsSet(AudienceKey);
        if (!used && !keys.IsSet(IssuerKey))
            return null;
        if (!used)
            keys.ReportProblem(
                ClientKey,
                $"is missing: an issuer requires it for user sign-in, or {AudienceKey} for machine clients",
                "dcron"
            );
        if (
            Uri.TryCreate(keys.Text(IssuerKey), UriKind.Absolute, out var issuer)
            && issuer
                is { Query: "", Fragment: "", UserInfo: "" }
                    and ({ Scheme: "https" } or { Scheme: "http", IsLoopback: true })
            && !issuer.AbsolutePath.Contains("/.well-known/", StringComparison.Ordinal)
        )
            return issuer;
        keys.ReportProblem(
            IssuerKey,
            "must be the provider's https URL, without the /.well-known/... suffix",
            IssuerExample
        );
        return null;
    }

    private OidcSettings? ReadUserSignIn()
    {
        if (ReadRoles(Oidc + "roles", ClientKey) is not { } roles)
            return null;
        var title =
            keys.IsSet(Oidc + "title") || !Uri.TryCreate(keys.Text(IssuerKey), UriKind.Absolute, out var issuer)
                ? keys.Text(Oidc + "title")
                : issuer.Host;
        return new OidcSettings(
            title,
            keys.Text(ClientKey),
            keys.Text(Oidc + "client-secret"),
            keys.List(Oidc + "scopes"),
            keys.Text(Oidc + "name-claim"),
            keys.Text(Oidc + "role-claim"),
            roles
        );
    }

    private JwtSettings? ReadMachineSignIn()
    {
        if (ReadRoles(Machines + "roles", AudienceKey) is not { } roles)
            return null;
        if (keys.Text(AudienceKey) == keys.Text(ClientKey))
            keys.ReportProblem(
                AudienceKey,
                $"must differ from {ClientKey}; otherwise a user's ID token would be accepted as a machine token",
                "dcron-api"
            );
        return new JwtSettings(
            keys.Text(AudienceKey),
            keys.Duration(Machines + "max-lifetime"),
            keys.Text(Machines + "role-claim"),
            roles
        );
    }

    private ClientCertificateSettings? ReadClientCertificates()
    {
        if (ReadRoles(Certificates + "roles", AuthorityKey) is not { } roles)
            return null;
        foreach (var grant in roles.Grants.Where(grant => grant.Group.Split('=', 2) is not ["CN" or "OU" or "O", _]))
            keys.ReportProblem(roles.Key, $"'{grant.Group}' must begin with CN=, OU= or O=", "\"OU=ops\" = operator");
        var revoked = keys.ReadValidatedList(Certificates + "revoked", Serials)
            .Select(ClientCertificateSettings.NormalizeSerial)
            .ToImmutableHashSet();
        return new ClientCertificateSettings(
            keys.FilePath(AuthorityKey) is { } path ? LoadAuthorities(path) : [],
            revoked,
            roles
        );
    }

    private ImmutableArray<X509Certificate2> LoadAuthorities(string path)
    {
        try
        {
            var all = Pem.ReadCertificates(File.ReadAllText(path));
            if (!all.Any(Chains.IsRoot))
                keys.ReportProblem(AuthorityKey, $"{path} contains no PEM root certificate; include the full chain");
            return all;
        }
        catch (Exception e)
            when (e is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException)
        {
            keys.ReportProblem(AuthorityKey, $"{path} cannot be read: {e.Message}");
            return [];
        }
    }

    /// <summary>Returns null if the sign-in method that these roles belong to is not configured.</summary>
    private RoleMap? ReadRoles(string key, string methodKey)
    {
        var lines = keys.Entries(key).ToList();
        if (!keys.IsSet(methodKey))
        {
            if (lines.Count > 0)
                keys.ReportProblem(key, $"has no effect without {methodKey}");
            return null;
        }

        if (lines.Count == 0)
            keys.ReportProblem(
                key,
                "grants no roles, so nobody could sign in with this method",
                "{ \"GROUP\" = viewer }"
            );
        return new RoleMap(key, [.. lines.Select(line => ParseGrant(line.Name, line.Value)).OfType<Grant>()]);
    }

    private Grant? ParseGrant(string group, Setting line)
    {
        var words = line.List ?? [.. (line.Text ?? "").Split(' ', StringSplitOptions.RemoveEmptyEntries)];
        var labels = words
            .Skip(1)
            .Select(word => JobLabel.TryParse(word, out var label) ? label : (JobLabel?)null)
            .OfType<JobLabel>()
            .ToImmutableArray();
        if (
            words is [var first, ..]
            && RoleWords.Parse(first) is { } role
            && labels.DistinctBy(label => label.Name).Count() == words.Length - 1
        )
            return new Grant(group, role, labels);
        var expected = $"one of {string.Join(", ", RoleWords.All)}, optionally followed by labels with distinct names";
        keys.ReportInvalid(line.Path, expected, "\"editor team=web\"");
        return null;
    }
}
