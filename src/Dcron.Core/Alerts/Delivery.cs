using System.Collections.Immutable;

namespace Dcron.Core.Alerts;

/// <summary>The numbers are a wire and storage contract: append only.</summary>
public enum DeliveryState
{
    /// <summary>It has not been tried, and more alerts may join it.</summary>
    Waiting = 1,

    /// <summary>It is under way, or is tried again; what it says changes no more.</summary>
    Sending = 2,

    Delivered = 3,
    Failed = 4,
}

/// <summary>One message to one channel, and how far it has come.</summary>
/// <param name="To">The e-mail of an owner; empty: whoever the channel names.</param>
public sealed record Delivery(string Id, string Channel, string To, DateTimeOffset CreatedAt)
{
    /// <summary>Their ids; none in a letter.</summary>
    public ImmutableArray<string> Alerts { get; init; } = [];

    /// <summary>Alerts for which it had no room.</summary>
    public int Omitted { get; init; }

    public string Title { get; init; } = "";

    public DeliveryState State { get; init; } = DeliveryState.Waiting;

    public DateTimeOffset ChangedAt { get; init; } = CreatedAt;

    public DateTimeOffset? FirstTriedAt { get; init; }

    public int Tries { get; init; }

    /// <summary>What the receiver said last, or what it waits for. Never an address or a secret of the channel.</summary>
    public string Detail { get; init; } = "";

    /// <summary>It waits for nothing, and is tried once.</summary>
    public bool IsTest { get; init; }

    /// <summary>The receiver asked for no request before this. Null: it did not.</summary>
    public DateTimeOffset? RetryAt { get; init; }

    /// <summary>The receiver has been notified of all its alerts before.</summary>
    public bool IsReminder { get; init; }

    public bool IsOver => State is DeliveryState.Delivered or DeliveryState.Failed;

    internal bool IsWithdrawn => this is { State: DeliveryState.Failed, Tries: 0 };

    /// <summary>Removes it from the state. It is stored as failed, so that release 0.2.0 does not send it after a rollback.</summary>
    internal Delivery Withdraw() => this with { State = DeliveryState.Failed, Alerts = [], Detail = "superseded before it was sent" };
}

/// <summary>How one try has ended.</summary>
/// <param name="State"><see cref="DeliveryState.Sending"/>: it is worth another.</param>
public sealed record Receipt(DeliveryState State, string Detail)
{
    /// <summary>How long the receiver asked to wait before the next request.</summary>
    public TimeSpan? RetryAfter { get; init; }

    /// <summary>Email recipients that were refused temporarily while others were accepted. Each is retried alone.</summary>
    public ImmutableArray<string> Deferred { get; init; } = [];
}

/// <summary>A delivery with what it tells.</summary>
public sealed record AlertMessage(Delivery Delivery, ImmutableArray<Alert> Alerts);
