using System.Collections.Immutable;
using Dcron.Application.Webhooks;
using Dcron.Core.Alerts;
using Dcron.Core.Definitions;
using MailKit.Security;
using MimeKit;

namespace Dcron.Application.Alerts;

/// <summary>The keys under <c>dcron.alerts</c>. These are classes and no records, which would print their secrets.</summary>
public sealed class AlertSettings
{
    public const string Section = "dcron.alerts";

    public required AlertPolicy Policy { get; init; }

    /// <summary>By the name of their channel.</summary>
    public required IReadOnlyDictionary<string, HttpTarget> Targets { get; init; }

    /// <inheritdoc cref="Targets"/>
    public required IReadOnlyDictionary<string, DigestSettings> Letters { get; init; }

    /// <summary>The time zone of the times in notifications, by the name of their channel.</summary>
    public required IReadOnlyDictionary<string, TimeZoneInfo> Zones { get; init; }

    /// <summary>By the name of their email channel or digest.</summary>
    public required IReadOnlyDictionary<string, SmtpSettings> MailServers { get; init; }

    /// <summary>Why a managed channel cannot send, by its name.</summary>
    public IReadOnlyDictionary<string, string> Broken { get; init; } = ImmutableDictionary<string, string>.Empty;

    /// <summary>The directory of the keys of managed channels, relative to the data directory.</summary>
    public required string KeyDir { get; init; }

    /// <summary>Reads a managed channel with the rules and defaults of these settings.</summary>
    public required ChannelReader ReadChannel { get; init; }

    public required Uri? Heartbeat { get; init; }
    public required TimeSpan HeartbeatEvery { get; init; }
    public required TimeSpan OutageGrace { get; init; }
}

/// <param name="values">By <see cref="Core.Channels.ChannelField.Name"/>, with the credentials.</param>
/// <param name="problems">Gets all that is wrong, without any credential.</param>
/// <returns>Settings that have only this channel, or none if its type is invalid.</returns>
public delegate AlertSettings ChannelReader(string name, ImmutableSortedDictionary<string, string> values, List<Problem> problems);

/// <summary>Where a channel's requests go.</summary>
public sealed class HttpTarget
{
    public required Uri Url { get; init; }
    public HttpMethod Method { get; init; } = HttpMethod.Post;
    public ImmutableArray<(string Name, string Value)> Headers { get; init; } = [];

    /// <summary>The key of the signature; empty: there is none.</summary>
    public string Secret { get; init; } = "";

    /// <summary>Null: the type of the channel says what is sent.</summary>
    public DkronTemplate? Body { get; init; }

    /// <summary>The size limit of a request body in bytes; 0: none.</summary>
    public int MaxSize { get; init; }

    /// <summary>Whether the body of an error response is a short code, as with Slack.</summary>
    public bool ReturnsErrorCodes { get; init; }
}

public sealed class SmtpSettings
{
    /// <summary>Where it is configured, for messages.</summary>
    public required string Section { get; init; }

    public required string Host { get; init; }
    public required int Port { get; init; }
    public required SecureSocketOptions Security { get; init; }
    public required MailboxAddress From { get; init; }
    public required string User { get; init; }
    public required string Password { get; init; }

    /// <summary>PEM of the authorities that are believed besides the system's; empty: none.</summary>
    public required string Authorities { get; init; }

    /// <summary>The host name or IP address for EHLO; empty: detected.</summary>
    public required string HeloName { get; init; }

    /// <summary>Null: <see cref="User"/> authenticates with <see cref="Password"/>.</summary>
    public required OAuthSettings? OAuth { get; init; }
}

/// <summary>The OAuth 2.0 client that gets access tokens for the mail server.</summary>
public sealed class OAuthSettings
{
    public required Uri TokenUrl { get; init; }
    public required string ClientId { get; init; }
    public required string ClientSecret { get; init; }

    /// <summary>Empty: the provider's default.</summary>
    public required string Scope { get; init; }
}

/// <param name="Window">In the words of the night's page.</param>
public sealed record DigestSettings(string Window, TimeZoneInfo Zone, JobLabel? Label, string? Owner);
