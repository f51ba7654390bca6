namespace Dcron.Core.Alerts;

/// <summary>The numeric values are part of the wire and storage format: append only.</summary>
public enum DeliveryState
{
    /// <summary>Not yet attempted. More alerts can still be added.</summary>
    Waiting = 1,

    /// <summary>In flight or waiting for a retry. Its content is final.</summary>
    Sending = 2,

    Delivered = 3,
    Failed = 4,
}

/// <summary>One notification to one channel, with its delivery status.</summary>
/// <param name="To">An owner's email address, or empty for the channel's own recipients.</param>
public sealed record Delivery(string Id, string Channel, string To, DateTimeOffset CreatedAt)
{
    /// <summary>The IDs of its alerts. Empty for an email digest.</summary>
    public ImmutableArray<string> Alerts { get; init; } = [];

    /// <summary>The number of alerts that did not fit in the message.</summary>
    public int Omitted { get; init; }

    public string Title { get; init; } = "";

    public DeliveryState State { get; init; } = DeliveryState.Waiting;

    public DateTimeOffset ChangedAt { get; init; } = CreatedAt;

    public DateTimeOffset? FirstTriedAt { get; init; }

    public int Tries { get; init; }

    /// <summary>The receiver's last response or the reason for a delay, without URLs or secrets.</summary>
    public string Detail { get; init; } = "";

    /// <summary>A test is sent without delay and is not retried.</summary>
    public bool IsTest { get; init; }

    /// <summary>The earliest time for the next request, if the receiver sent Retry-After.</summary>
    public DateTimeOffset? RetryAt { get; init; }

    /// <summary>True if the receiver has already been notified of all of its alerts.</summary>
    public bool IsReminder { get; init; }

    public bool IsOver => State is DeliveryState.Delivered or DeliveryState.Failed;

    internal bool IsWithdrawn => this is { State: DeliveryState.Failed, Tries: 0 };

    /// <summary>Marks the delivery for removal. It is stored as failed, so that release 0.2.0 does not send it after a
    /// rollback.</summary>
    internal Delivery Withdraw() =>
        this with
        {
            State = DeliveryState.Failed,
            Alerts = [],
            Detail = "superseded before it was sent",
        };
}

/// <summary>The result of one delivery attempt.</summary>
/// <param name="State"><see cref="DeliveryState.Sending"/> means that it should be retried.</param>
public sealed record DeliveryResult(DeliveryState State, string Detail)
{
    /// <summary>How long the receiver asked to wait before the next request.</summary>
    public TimeSpan? RetryAfter { get; init; }

    /// <summary>Email recipients that were temporarily rejected while others were accepted. Each is retried
    /// separately.</summary>
    public ImmutableArray<string> DeferredRecipients { get; init; } = [];
}

/// <summary>A delivery together with its alerts.</summary>
public sealed record AlertMessage(Delivery Delivery, ImmutableArray<Alert> Alerts);
