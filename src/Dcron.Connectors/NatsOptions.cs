using Dcron.Core.Connectors;
using NATS.Client.Core;
using NATS.NKeys;

namespace Dcron.Connectors;

/// <summary>The connection options of a NATS job: servers, TLS and authentication.</summary>
internal static class NatsOptions
{
    private static readonly string[] CredentialsSectionHeaders =
    [
        "-----BEGIN NATS USER JWT-----",
        "-----BEGIN USER NKEY SEED-----",
    ];

    /// <exception cref="ConnectorException">The CA file, the credentials or the seed are not usable.</exception>
    public static NatsOpts Create(ConnectorWork work)
    {
        var trust = ConnectionSettings.CreateCertificateValidator(work);
        var tls = trust is null
            ? NatsTlsOpts.Default
            : new NatsTlsOpts
            {
                ConfigureClientAuthentication = options =>
                {
                    options.RemoteCertificateValidationCallback = trust;
                    return default;
                },
            };
        return new NatsOpts
        {
            Url = string.Join(',', work.Servers().Select(server => server.AbsoluteUri)),
            Name = ConnectionSettings.ClientName,
            AuthOpts = CreateAuthOptions(work),
            TlsOpts = work.Flag("tlsHandshakeFirst") ? tls with { Mode = TlsMode.Implicit } : tls,
            WebSocketOpts = new NatsWebSocketOpts
            {
                ConfigureClientWebSocketOptions = (_, options, _) =>
                {
                    options.RemoteCertificateValidationCallback = trust;
                    options.Proxy = null;
                    return default;
                },
            },
            ConnectTimeout = ConnectionSettings.ConnectTimeout / work.Servers().Count,
            RequestTimeout = ConnectionSettings.ConnectTimeout,
            CommandTimeout = ConnectionSettings.ConnectTimeout,
        };
    }

    private static NatsAuthOpts CreateAuthOptions(ConnectorWork work)
    {
        if (work.Text("nkeySeed")?.Trim() is { } seed)
            return new NatsAuthOpts { Seed = seed, NKey = GetPublicKey(seed) };
        if (work.Text("credentials") is not { } credentials)
            return new NatsAuthOpts
            {
                Username = work.Text("user"),
                Password = work.Text("password"),
                Token = work.Text("token"),
            };
        return CredentialsSectionHeaders.All(section => credentials.Contains(section, StringComparison.Ordinal))
            ? new NatsAuthOpts { Creds = credentials }
            : throw new ConnectorException(
                "not sent: work.credentials must be the content of a .creds file, with the user's JWT and NKey seed"
            );
    }

    private static string GetPublicKey(string seed)
    {
        try
        {
            using var key = KeyPair.FromSeed(seed);
            return key.GetPublicKey();
        }
        catch (Exception fault) when (fault is NKeysException or ArgumentException or IndexOutOfRangeException)
        {
            throw new ConnectorException(
                "not sent: work.nkeySeed must be the seed of a user NKey, which begins with SU"
            );
        }
    }
}
