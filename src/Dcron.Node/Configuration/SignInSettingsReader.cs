using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Akka.Configuration;
using Dcron.Api.SignIn;
using Dcron.Core.Definitions;
using Dcron.Core.Identity;
using Dcron.Core.Trust;
using Dcron.Node.Hocon;

namespace Dcron.Node.Configuration;

/// <summary>Reads <c>dcron.auth.oidc</c> and <c>dcron.auth.certificates</c>, and adds what is wrong to the problems.</summary>
internal sealed class SignInSettingsReader(Settings settings, List<Problem> problems)
{
    private const string Oidc = "dcron.auth.oidc.";
    private const string Machines = Oidc + "machines.";
    private const string Certificates = "dcron.auth.certificates.";
    private const string IssuerKey = Oidc + "issuer";
    private const string ClientKey = Oidc + "client-id";
    private const string AudienceKey = Machines + "audience";
    private const string AuthorityKey = Certificates + "authority";
    private const string IssuerExample = "https://login.example.org/realms/main";

    /// <param name="asked">Whether this node asks callers who they are.</param>
    /// <param name="https">Whether it serves HTTPS itself.</param>
    public SignInSettings Read(bool asked, bool https)
    {
        // Whoever has set these believes that the node is closed.
        foreach (var key in new[] { IssuerKey, AuthorityKey }.Where(key => !asked && IsSet(key)))
            problems.Add(new Problem(key, "is set, but authentication is disabled on this node; set dcron.auth.mode = required, or remove this setting"));
        if (IsSet(AuthorityKey) && !https)
            problems.Add(new Problem(AuthorityKey, "requires HTTPS on this node; run 'dcrond init', or set dcron.http.tls.certificate"));
        return new SignInSettings(Issuer(), People(), Jwts(), ClientCertificates());
    }

    private Uri? Issuer()
    {
        var used = IsSet(ClientKey) || IsSet(AudienceKey);
        if (!used && !IsSet(IssuerKey)) return null;
        if (!used) problems.Add(new Problem(ClientKey, $"is missing: an issuer requires it for user sign-in, or {AudienceKey} for machine clients", "dcron"));
        if (Uri.TryCreate(Text(IssuerKey), UriKind.Absolute, out var issuer)
            && issuer is { Query: "", Fragment: "", UserInfo: "" } and ({ Scheme: "https" } or { Scheme: "http", IsLoopback: true })
            && !issuer.AbsolutePath.Contains("/.well-known/", StringComparison.Ordinal))
            return issuer;
        problems.Add(new Problem(IssuerKey, "must be the provider's https URL, without the /.well-known/... suffix", IssuerExample));
        return null;
    }

    private OidcSettings? People()
    {
        if (Roles(Oidc + "roles", ClientKey) is not { } roles) return null;
        var title = IsSet(Oidc + "title") || !Uri.TryCreate(Text(IssuerKey), UriKind.Absolute, out var issuer) ? Text(Oidc + "title") : issuer.Host;
        return new OidcSettings(
            title, Text(ClientKey), Text(Oidc + "client-secret"), List(Oidc + "scopes"), Text(Oidc + "name-claim"), Text(Oidc + "role-claim"), roles);
    }

    private JwtSettings? Jwts()
    {
        if (Roles(Machines + "roles", AudienceKey) is not { } roles) return null;
        if (Text(AudienceKey) == Text(ClientKey))
            problems.Add(new Problem(AudienceKey,
                $"must differ from {ClientKey}; otherwise a user's ID token would be accepted as a machine token", "dcron-api"));
        return new JwtSettings(Text(AudienceKey), Duration(Machines + "max-lifetime"), Text(Machines + "role-claim"), roles);
    }

    private ClientCertificateSettings? ClientCertificates()
    {
        if (Roles(Certificates + "roles", AuthorityKey) is not { } roles) return null;
        foreach (var grant in roles.Grants.Where(grant => grant.Group.Split('=', 2) is not ["CN" or "OU" or "O", _]))
            problems.Add(new Problem(roles.Key, $"'{grant.Group}' must begin with CN=, OU= or O=", "\"OU=ops\" = operator"));
        var revoked = List(Certificates + "revoked").Select(ClientCertificateSettings.Serial).ToImmutableHashSet();
        foreach (var serial in revoked.Where(serial => !serial.All(char.IsAsciiHexDigit)))
            problems.Add(new Problem(Certificates + "revoked", $"'{serial}' is not a valid hexadecimal serial number", "[\"5F:3A:09\"]"));
        return new ClientCertificateSettings(Authorities(Text(AuthorityKey)), revoked, roles);
    }

    private ImmutableArray<X509Certificate2> Authorities(string path)
    {
        try
        {
            var all = Pem.Certificates(File.ReadAllText(path));
            if (!all.Any(Chains.IsRoot)) problems.Add(new Problem(AuthorityKey, $"{path} contains no PEM root certificate; include the full chain"));
            return all;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException)
        {
            problems.Add(new Problem(AuthorityKey, $"{path} cannot be read: {e.Message}"));
            return [];
        }
    }

    /// <summary>Null: the way that they are for is not set up.</summary>
    private RoleMap? Roles(string key, string wayKey)
    {
        var lines = settings.Under(key).ToList();
        if (!IsSet(wayKey))
        {
            if (lines.Count > 0) problems.Add(new Problem(key, $"has no effect without {wayKey}"));
            return null;
        }

        if (lines.Count == 0) problems.Add(new Problem(key, "grants no roles, so nobody could sign in with this method", "{ \"GROUP\" = viewer }"));
        return new RoleMap(key, [.. lines.Select(line => GrantOf(line, HoconPath.Split(key).Count)).OfType<Grant>()]);
    }

    private Grant? GrantOf(Setting line, int depth)
    {
        var words = line.List ?? [.. (line.Text ?? "").Split(' ', StringSplitOptions.RemoveEmptyEntries)];
        var labels = words.Skip(1).Select(word => JobLabel.TryParse(word, out var label) ? label : (JobLabel?)null).OfType<JobLabel>().ToImmutableArray();
        if (words is [var first, ..] && RoleWords.Read(first) is { } role && labels.DistinctBy(label => label.Name).Count() == words.Length - 1)
            return new Grant(string.Join('.', HoconPath.Split(line.Path).Skip(depth)), role, labels);
        var expected = $"one of {string.Join(", ", RoleWords.All)}, optionally followed by labels with distinct names";
        problems.Add(new Problem(line.Path, $"'{line.Show()}' ({line.Origin}) is invalid: expected {expected}", "\"editor team=web\""));
        return null;
    }

    // That it is no duration has been told with all other keys.
    private TimeSpan Duration(string key) =>
        problems.Exists(problem => problem.Field == key) ? default : ConfigurationFactory.ParseString($"v = {HoconPath.QuoteText(Text(key))}").GetTimeSpan("v");

    private bool IsSet(string key) => Text(key).Length > 0;

    private string Text(string key) => settings.Find(key)?.Text ?? "";

    private ImmutableArray<string> List(string key) => settings.Find(key)?.List ?? [];
}
