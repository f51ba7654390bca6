using Dcron.Application.Webhooks;
using MailKit.Security;
using MimeKit;

namespace Dcron.Application.Alerts;

/// <summary>The <c>dcron.alerts</c> settings. No type here has a generated ToString that would print secrets.</summary>
public sealed record AlertSettings
{
    public const string ConfigSection = "dcron.alerts";

    public required AlertPolicy Policy { get; init; }

    public required IReadOnlyDictionary<string, HttpTarget> HttpTargetsByChannel { get; init; }

    public required IReadOnlyDictionary<string, DigestSettings> DigestsByChannel { get; init; }

    public required IReadOnlyDictionary<string, ZoneClock> TimeZonesByChannel { get; init; }

    /// <summary>Keyed by the name of the email channel or digest.</summary>
    public required IReadOnlyDictionary<string, SmtpSettings> MailServers { get; init; }

    /// <summary>Why each broken managed channel cannot send.</summary>
    public IReadOnlyDictionary<string, string> ErrorsByChannel { get; init; } =
        ImmutableDictionary<string, string>.Empty;

    /// <summary>Holds the keys of managed channels. Relative to the data directory.</summary>
    public required string EncryptionKeyDirectory { get; init; }

    /// <summary>Reads a managed channel with the rules and defaults of these settings.</summary>
    public required ChannelReader ManagedChannelReader { get; init; }

    public required Uri? HeartbeatUrl { get; init; }
    public required TimeSpan HeartbeatInterval { get; init; }
    public required TimeSpan OutageGracePeriod { get; init; }

    public override string ToString() => ConfigSection;
}

/// <param name="values">Keyed by <see cref="Core.Channels.ChannelField.Name"/>, including the credentials.</param>
/// <param name="problems">Receives the validation errors, which never contain credentials.</param>
/// <returns>Settings that have only this channel, or none if its type is invalid.</returns>
public delegate AlertSettings ChannelReader(
    string name,
    ImmutableSortedDictionary<string, string> values,
    List<Problem> problems
);

/// <summary>The HTTP endpoint of a notification channel.</summary>
public sealed class HttpTarget
{
    public required Uri Url { get; init; }
    public HttpMethod Method { get; init; } = HttpMethod.Post;
    public ImmutableArray<(string Name, string Value)> Headers { get; init; } = [];

    /// <summary>Empty for unsigned requests.</summary>
    public string SigningSecret { get; init; } = "";

    /// <summary>If null, the channel type determines the format.</summary>
    public DkronTemplate? BodyTemplate { get; init; }

    /// <summary>0 means no limit.</summary>
    public int MaxBodyBytes { get; init; }

    /// <summary>Whether the body of an error response is a short code, as with Slack.</summary>
    public bool HasErrorCodeInBody { get; init; }
}

public sealed class SmtpSettings
{
    /// <summary>The configuration section, for error messages.</summary>
    public required string ConfigSection { get; init; }

    public required string Host { get; init; }
    public required int Port { get; init; }
    public required SecureSocketOptions Security { get; init; }
    public required MailboxAddress From { get; init; }
    public required string User { get; init; }
    public required string Password { get; init; }

    /// <summary>Trusted in addition to the system's CAs. May be empty.</summary>
    public required string CaCertificatesPem { get; init; }

    /// <summary>The host name or IP address for EHLO. Detected if empty.</summary>
    public required string HeloName { get; init; }

    /// <summary>If null, <see cref="User"/> authenticates with <see cref="Password"/>.</summary>
    public required OAuthSettings? OAuth { get; init; }
}

/// <summary>The OAuth 2.0 client that gets access tokens for the mail server.</summary>
public sealed class OAuthSettings
{
    public required Uri TokenUrl { get; init; }
    public required string ClientId { get; init; }
    public required string ClientSecret { get; init; }

    /// <summary>Empty for the provider's default.</summary>
    public required string Scope { get; init; }
}

/// <param name="ReportWindow">The time window, in the syntax of the run report.</param>
public sealed record DigestSettings(string ReportWindow, ZoneClock Zone, JobLabel? LabelFilter, string? OwnerFilter);
