using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Dcron.Api.SignIn;
using Dcron.Core.Definitions;
using Dcron.Core.Identity;
using Dcron.Core.Trust;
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

    private static readonly Expected Serials =
        new("hexadecimal serial numbers", "[\"5F:3A:09\"]", text => ClientCertificateSettings.Serial(text).All(char.IsAsciiHexDigit));

    /// <param name="asked">Whether this node requires authentication.</param>
    /// <param name="https">Whether this node serves HTTPS itself.</param>
    public SignInSettings Read(bool asked, bool https)
    {
        // An operator who sets these keys expects the node to require authentication.
        foreach (var key in new[] { IssuerKey, AuthorityKey }.Where(key => !asked && keys.IsSet(key)))
            keys.Complain(key, "is set, but authentication is disabled on this node; set dcron.auth.mode = required, or remove this setting");
        if (keys.IsSet(AuthorityKey) && !https)
            keys.Complain(AuthorityKey, "requires HTTPS on this node; run 'dcrond init', or set dcron.http.tls.certificate");
        return new SignInSettings(Issuer(), People(), Jwts(), ClientCertificates());
    }

    private Uri? Issuer()
    {
        var used = keys.IsSet(ClientKey) || keys.IsSet(AudienceKey);
        if (!used && !keys.IsSet(IssuerKey)) return null;
        if (!used) keys.Complain(ClientKey, $"is missing: an issuer requires it for user sign-in, or {AudienceKey} for machine clients", "dcron");
        if (Uri.TryCreate(keys.Text(IssuerKey), UriKind.Absolute, out var issuer)
            && issuer is { Query: "", Fragment: "", UserInfo: "" } and ({ Scheme: "https" } or { Scheme: "http", IsLoopback: true })
            && !issuer.AbsolutePath.Contains("/.well-known/", StringComparison.Ordinal))
            return issuer;
        keys.Complain(IssuerKey, "must be the provider's https URL, without the /.well-known/... suffix", IssuerExample);
        return null;
    }

    private OidcSettings? People()
    {
        if (Roles(Oidc + "roles", ClientKey) is not { } roles) return null;
        var title = keys.IsSet(Oidc + "title") || !Uri.TryCreate(keys.Text(IssuerKey), UriKind.Absolute, out var issuer)
            ? keys.Text(Oidc + "title")
            : issuer.Host;
        return new OidcSettings(
            title, keys.Text(ClientKey), keys.Text(Oidc + "client-secret"), keys.List(Oidc + "scopes"), keys.Text(Oidc + "name-claim"),
            keys.Text(Oidc + "role-claim"), roles);
    }

    private JwtSettings? Jwts()
    {
        if (Roles(Machines + "roles", AudienceKey) is not { } roles) return null;
        if (keys.Text(AudienceKey) == keys.Text(ClientKey))
            keys.Complain(AudienceKey,
                $"must differ from {ClientKey}; otherwise a user's ID token would be accepted as a machine token", "dcron-api");
        return new JwtSettings(keys.Text(AudienceKey), keys.Duration(Machines + "max-lifetime"), keys.Text(Machines + "role-claim"), roles);
    }

    private ClientCertificateSettings? ClientCertificates()
    {
        if (Roles(Certificates + "roles", AuthorityKey) is not { } roles) return null;
        foreach (var grant in roles.Grants.Where(grant => grant.Group.Split('=', 2) is not ["CN" or "OU" or "O", _]))
            keys.Complain(roles.Key, $"'{grant.Group}' must begin with CN=, OU= or O=", "\"OU=ops\" = operator");
        var revoked = keys.Each(Certificates + "revoked", Serials).Select(ClientCertificateSettings.Serial).ToImmutableHashSet();
        return new ClientCertificateSettings(keys.FilePath(AuthorityKey) is { } path ? Authorities(path) : [], revoked, roles);
    }

    private ImmutableArray<X509Certificate2> Authorities(string path)
    {
        try
        {
            var all = Pem.Certificates(File.ReadAllText(path));
            if (!all.Any(Chains.IsRoot)) keys.Complain(AuthorityKey, $"{path} contains no PEM root certificate; include the full chain");
            return all;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException)
        {
            keys.Complain(AuthorityKey, $"{path} cannot be read: {e.Message}");
            return [];
        }
    }

    /// <summary>Returns null if the sign-in method that these roles belong to is not configured.</summary>
    private RoleMap? Roles(string key, string wayKey)
    {
        var lines = keys.Entries(key).ToList();
        if (!keys.IsSet(wayKey))
        {
            if (lines.Count > 0) keys.Complain(key, $"has no effect without {wayKey}");
            return null;
        }

        if (lines.Count == 0) keys.Complain(key, "grants no roles, so nobody could sign in with this method", "{ \"GROUP\" = viewer }");
        return new RoleMap(key, [.. lines.Select(line => GrantOf(line.Name, line.Value)).OfType<Grant>()]);
    }

    private Grant? GrantOf(string group, Setting line)
    {
        var words = line.List ?? [.. (line.Text ?? "").Split(' ', StringSplitOptions.RemoveEmptyEntries)];
        var labels = words.Skip(1).Select(word => JobLabel.TryParse(word, out var label) ? label : (JobLabel?)null).OfType<JobLabel>().ToImmutableArray();
        if (words is [var first, ..] && RoleWords.Read(first) is { } role && labels.DistinctBy(label => label.Name).Count() == words.Length - 1)
            return new Grant(group, role, labels);
        var expected = $"one of {string.Join(", ", RoleWords.All)}, optionally followed by labels with distinct names";
        keys.Wrong(line.Path, expected, "\"editor team=web\"");
        return null;
    }
}
