using System.Security.Cryptography;
using System.Text;
using Dcron.Core.Connectors;
using NATS.Client.Core;

namespace Dcron.Connectors;

/// <summary>Message deduplication and acknowledgement for publishing to JetStream.</summary>
internal static class JetStreamPublish
{
    public const string MessageIdHeader = "Nats-Msg-Id";

    /// <summary>The ID is the same for all attempts of an execution. Null if the job sets its own.</summary>
    public static string? CreateMessageId(ConnectorWork work)
    {
        if (Header(MessageIdHeader) is not null)
            return null;
        // Clusters that share a stream can have equal execution IDs. The hash keeps their messages distinct.
        var hash = SHA256.HashData([.. Encoding.UTF8.GetBytes(work.Text("subject") + " "), .. work.Body()]);
        return $"{Header("X-Dcron-Execution-Id")}:{Convert.ToHexStringLower(hash, 0, 8)}";

        string? Header(string name) =>
            work.Headers().FirstOrDefault(header => header.Name.Equals(name, StringComparison.OrdinalIgnoreCase)).Value;
    }

    /// <returns>A line for the attempt's output.</returns>
    /// <exception cref="ConnectorException">No stream acknowledged the message.</exception>
    public static async Task<string> WaitForAcknowledgementAsync(
        INatsSub<byte[]> replies,
        string subject,
        int bytes,
        CancellationToken stop
    )
    {
        NatsMsg<byte[]> reply;
        try
        {
            var reading = replies.Msgs.ReadAsync(stop).AsTask();
            reply = await reading.WaitAsync(ConnectionSettings.ConnectTimeout, TimeProvider.System, stop);
        }
        catch (TimeoutException)
        {
            throw NotConfirmed(
                $"no stream acknowledged the message within {ConnectionSettings.ConnectTimeout.TotalSeconds} s"
            );
        }

        if (reply.HasNoResponders)
            throw NotConfirmed("no stream listens on this subject; create one, or check that it is available");
        return ParseAcknowledgement(reply.Data) switch
        {
            { Error: { } error } => throw NotConfirmed($"JetStream rejected the message: {error.Description}"),
            { Stream: { } stream, Seq: > 0, Duplicate: true } ack =>
                $"The stream '{stream}' already has this message: sequence {ack.Seq}.",
            { Stream: { } stream, Seq: > 0 } ack =>
                $"The stream '{stream}' has stored {bytes} bytes for the subject '{subject}': sequence {ack.Seq}.",
            _ => throw NotConfirmed(
                "the reply is not a JetStream acknowledgement; check whether another subscriber answers"
            ),
        };

        ConnectorException NotConfirmed(string reason) => NatsConnector.CreateNotConfirmedError(subject, reason);
    }

    private static Acknowledgement? ParseAcknowledgement(byte[]? reply)
    {
        try
        {
            return JsonSerializer.Deserialize<Acknowledgement>(reply ?? [], JsonSerializerOptions.Web);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private sealed record Acknowledgement(string? Stream, ulong Seq, bool Duplicate, Rejection? Error);

    private sealed record Rejection(string? Description);
}
