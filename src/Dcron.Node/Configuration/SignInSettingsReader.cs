using Dcron.Api.SignIn;
using Dcron.Core.Definitions;
using Dcron.Core.Identity;
using Dcron.Node.Hocon;

namespace Dcron.Node.Configuration;

/// <summary>Reads and validates <c>dcron.auth.oidc</c> and <c>dcron.auth.certificates</c>.</summary>
internal sealed class SignInSettingsReader(SettingsReader reader)
{
    private const string OidcKeyPrefix = "dcron.auth.oidc.";
    private const string MachineSignInKeyPrefix = OidcKeyPrefix + "machines.";
    private const string CertificatesKeyPrefix = "dcron.auth.certificates.";
    private const string IssuerKey = OidcKeyPrefix + "issuer";
    private const string ClientIdKey = OidcKeyPrefix + "client-id";
    private const string AudienceKey = MachineSignInKeyPrefix + "audience";
    private const string ClientCaKey = CertificatesKeyPrefix + "authority";
    private const string IssuerExample = "https://login.example.org/realms/main";

    private static readonly ValueConstraint ExpectedSerialNumbers = new(
        "hexadecimal serial numbers",
        "[\"5F:3A:09\"]",
        text => ClientCertificateSettings.NormalizeSerial(text).All(char.IsAsciiHexDigit)
    );

    /// <param name="https">Whether this node serves HTTPS itself.</param>
    public SignInSettings Read(bool authRequired, bool https)
    {
        const string needsAuthentication =
            "is set, but authentication is disabled on this node; set dcron.auth.mode = required, or remove this setting";
        const string needsHttps = "requires HTTPS on this node; run 'dcrond init', or set dcron.http.tls.certificate";
        // Report these keys if authentication is disabled, because an operator who sets them expects the node to
        // require it.
        foreach (var key in new[] { IssuerKey, ClientCaKey }.Where(key => !authRequired && reader.IsSet(key)))
            reader.ReportProblem(key, needsAuthentication);
        if (reader.IsSet(ClientCaKey) && !https)
            reader.ReportProblem(ClientCaKey, needsHttps);
        return new SignInSettings(ReadIssuer(), ReadUserSignIn(), ReadMachineSignIn(), ReadClientCertificates());
    }

    private Uri? ReadIssuer()
    {
        var used = reader.IsSet(ClientIdKey) || reader.IsSet(AudienceKey);
        if (!used && !reader.IsSet(IssuerKey))
            return null;
        const string missing =
            $"is missing: an issuer requires it for user sign-in, or {AudienceKey} for machine clients";
        if (!used)
            reader.ReportProblem(ClientIdKey, missing, "dcron");
        if (
            Uri.TryCreate(reader.ReadString(IssuerKey), UriKind.Absolute, out var issuer)
            && issuer
                is { Query: "", Fragment: "", UserInfo: "" }
                    and ({ Scheme: "https" } or { Scheme: "http", IsLoopback: true })
            && !issuer.AbsolutePath.Contains("/.well-known/", StringComparison.Ordinal)
        )
            return issuer;
        const string invalid = "must be the provider's https URL, without the /.well-known/... suffix";
        reader.ReportProblem(IssuerKey, invalid, IssuerExample);
        return null;
    }

    private OidcSettings? ReadUserSignIn()
    {
        if (ReadRoles(OidcKeyPrefix + "roles", ClientIdKey) is not { } roles)
            return null;
        var title = reader.ReadString(OidcKeyPrefix + "title");
        if (title.Length == 0 && Uri.TryCreate(reader.ReadString(IssuerKey), UriKind.Absolute, out var issuer))
            title = issuer.Host;
        return new OidcSettings(
            title,
            reader.ReadString(ClientIdKey),
            reader.ReadString(OidcKeyPrefix + "client-secret"),
            reader.ReadList(OidcKeyPrefix + "scopes"),
            reader.ReadString(OidcKeyPrefix + "name-claim"),
            reader.ReadString(OidcKeyPrefix + "role-claim"),
            roles
        );
    }

    private JwtSettings? ReadMachineSignIn()
    {
        if (ReadRoles(MachineSignInKeyPrefix + "roles", AudienceKey) is not { } roles)
            return null;
        const string sameAsClient =
            $"must differ from {ClientIdKey}; otherwise a user's ID token would be accepted as a machine token";
        var audience = reader.ReadString(AudienceKey);
        if (audience == reader.ReadString(ClientIdKey))
            reader.ReportProblem(AudienceKey, sameAsClient, "dcron-api");
        var maxLifetime = reader.ReadDuration(MachineSignInKeyPrefix + "max-lifetime");
        return new JwtSettings(audience, maxLifetime, reader.ReadString(MachineSignInKeyPrefix + "role-claim"), roles);
    }

    private ClientCertificateSettings? ReadClientCertificates()
    {
        if (ReadRoles(CertificatesKeyPrefix + "roles", ClientCaKey) is not { } roles)
            return null;
        const string example = "\"OU=ops\" = operator";
        foreach (var grant in roles.Grants.Where(grant => grant.Group.Split('=', 2) is not ["CN" or "OU" or "O", _]))
            reader.ReportProblem(roles.ConfigKey, $"'{grant.Group}' must begin with CN=, OU= or O=", example);
        var revoked = reader
            .ReadValidatedList(CertificatesKeyPrefix + "revoked", ExpectedSerialNumbers)
            .Select(ClientCertificateSettings.NormalizeSerial)
            .ToImmutableHashSet();
        var authorities = reader.ReadFilePath(ClientCaKey) is { } path ? LoadAuthorities(path) : [];
        return new ClientCertificateSettings(authorities, revoked, roles);
    }

    private ImmutableArray<X509Certificate2> LoadAuthorities(string path)
    {
        try
        {
            var all = Pem.ReadCertificates(File.ReadAllText(path));
            if (!all.Any(CertificateChains.IsRoot))
                reader.ReportProblem(ClientCaKey, $"{path} contains no PEM root certificate; include the full chain");
            return all;
        }
        catch (Exception e)
            when (e is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException)
        {
            reader.ReportProblem(ClientCaKey, $"{path} cannot be read: {e.Message}");
            return [];
        }
    }

    /// <summary>Returns null if the sign-in method that these roles belong to is not configured.</summary>
    private RoleMap? ReadRoles(string key, string methodKey)
    {
        var lines = reader.ReadEntries(key).ToList();
        if (!reader.IsSet(methodKey))
        {
            if (lines.Count > 0)
                reader.ReportProblem(key, $"has no effect without {methodKey}");
            return null;
        }

        const string example = "{ \"GROUP\" = viewer }";
        if (lines.Count == 0)
            reader.ReportProblem(key, "grants no roles, so nobody could sign in with this method", example);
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
        var hasValidLabels = labels.DistinctBy(label => label.Name).Count() == words.Length - 1;
        if (words is [var first, ..] && RoleNames.Parse(first) is { } role && hasValidLabels)
            return new Grant(group, role, labels);
        var expected = $"one of {string.Join(", ", RoleNames.All)}, optionally followed by labels with distinct names";
        reader.ReportInvalid(line.Path, expected, "\"editor team=web\"");
        return null;
    }
}
