using Dcron.Runners.Output;

namespace Dcron.Runners.Tests.Output;

/// <summary>A node's copy of the output buffer in a shim.</summary>
public sealed class OutputReplicaSpec
{
    [Fact]
    public void A_replica_matches_the_original_at_any_update_frequency()
    {
        for (var seed = 0; seed < 2000; seed++)
        {
            var random = new Random(seed);
            var capacity = random.GetItems([0, 1, 2, 3, 7, 16, 41, 600], 1)[0];
            var original = new OutputBuffer(capacity);
            var replica = new OutputBuffer(capacity);
            var sent = 0L;
            for (var step = 0; step < 20; step++)
            {
                var text = string.Concat(
                    random.GetItems(
                        ["a", "b", "c", "ö", "漢", "🚀", "\n"],
                        random.Next(random.Next(4) == 0 ? capacity + 5 : 4)
                    )
                );
                original.Append(text);
                if (random.Next(3) > 0)
                    continue;
                // A restarted node begins with an empty replica.
                if (random.Next(5) == 0)
                {
                    replica = new OutputBuffer(capacity);
                    sent = 0;
                }

                var pieces = original.GetChunksSince(sent);
                foreach (var (offset, bytes) in pieces)
                {
                    replica.AppendReplicatedChunk(offset, bytes);
                    sent = offset + bytes.Length;
                }

                Assert.True(
                    pieces.Sum(piece => piece.Bytes.Length) <= capacity,
                    $"seed {seed}: more was sent than is kept"
                );
                Assert.True(original.GetChunksSince(sent).Count == 0, $"seed {seed}: something would be sent twice");
                var from = random.NextInt64(original.BytesWritten + 2);
                Assert.Equal((seed, Snapshot(original, from)), (seed, Snapshot(replica, from)));
            }
        }
    }

    private static object Snapshot(OutputBuffer buffer, long from) =>
        (buffer.BytesWritten, buffer.OmittedBytes, buffer.ToText(), buffer.Read(from, 1000, ended: false));
}
