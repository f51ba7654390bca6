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

    /// <summary>Null: nothing is mailed.</summary>
    public required SmtpSettings? Smtp { get; init; }

    public required Uri? Heartbeat { get; init; }
    public required TimeSpan HeartbeatEvery { get; init; }
    public required TimeSpan OutageGrace { get; init; }
}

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
}

public sealed class SmtpSettings
{
    public required string Host { get; init; }
    public required int Port { get; init; }
    public required SecureSocketOptions Security { get; init; }
    public required MailboxAddress From { get; init; }
    public required string User { get; init; }
    public required string Password { get; init; }

    /// <summary>PEM of the authorities that are believed besides the system's; empty: none.</summary>
    public required string Authorities { get; init; }
}

/// <param name="Window">In the words of the night's page.</param>
public sealed record DigestSettings(string Window, TimeZoneInfo Zone, JobLabel? Label, string? Owner);
