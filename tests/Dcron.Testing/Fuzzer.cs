using System.Globalization;
using System.Text;

namespace Dcron.Testing;

/// <summary>
/// Feeds a parser mutations of valid inputs. An input is a finding if the parser throws, exceeds the allocation limit
/// or hangs. The callback must catch the exceptions that signal invalid input.
/// </summary>
/// <param name="corpus">Valid inputs.</param>
/// <param name="parse">Returns whether the input was accepted.</param>
public sealed class Fuzzer(IReadOnlyList<byte[]> corpus, Func<byte[], bool> parse)
{
    private const int MaxInputBytes = 64 * 1024;
    public const long MaxAllocatedBytes = 64 << 20;
    private const int MaxFindings = 10;

    /// <summary>Far longer than any input takes, even on a busy machine.</summary>
    private static readonly TimeSpan HangTimeout = TimeSpan.FromSeconds(30);

    private static readonly byte[][] EdgeCases =
    [
        [0],
        [0, 0],
        [0x80],
        [0xFF],
        [0xFF, 0xFF, 0xFF, 0x7F],
        [0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0x7F],
        [0xED, 0xA0, 0x80],
        .. Utf8([
            "0",
            "-1",
            "60",
            "9999",
            "2147483647",
            "99999999999999999999",
            "1e999",
            "null",
            "\\ud800",
            "\\u0000",
            "\uFEFF",
            "語",
            "😀",
            "٣",
            "\r\n",
        ]),
        .. Utf8("\"'\\{}[](),:;=*/-#%&$@ \t\n".Select(c => c.ToString())),
    ];

    private byte[] current = [];

    /// <summary>Creates a fuzzer for a text parser. Invalid UTF-8 becomes replacement characters.</summary>
    public static Fuzzer ForText(IEnumerable<string> corpus, Func<string, bool> parse) =>
        new([.. Utf8(corpus)], bytes => parse(Encoding.UTF8.GetString(bytes)));

    /// <summary>Fuzzes with a fixed seed, so every run has the same inputs.</summary>
    public Task RunAsync(int inputs) => RunAsync(seed: 1, count => count < TestDepth.Scale(inputs));

    /// <summary>Fuzzes with a random seed, for this parser's share of the seconds in <c>CsCheck_Time</c>.</summary>
    /// <param name="parsers">How many parsers share the time.</param>
    public Task ExploreAsync(int parsers)
    {
        var seconds =
            double.Parse(Environment.GetEnvironmentVariable("CsCheck_Time") ?? "60", CultureInfo.InvariantCulture)
            / parsers;
        var began = TimeProvider.System.GetTimestamp();
        return RunAsync(Random.Shared.Next(), _ => TimeProvider.System.GetElapsedTime(began).TotalSeconds < seconds);
    }

    private async Task RunAsync(int seed, Func<int, bool> shouldContinue)
    {
        Assert.All(corpus, input => Assert.True(parse(input), $"The corpus has an invalid input: {Describe(input)}"));
        var run = Task.Factory.StartNew(
            () => Fuzz(new Random(seed), shouldContinue),
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default
        );
        while (!run.IsCompleted)
        {
            var before = Volatile.Read(ref current);
            await ((Task)run)
                .WaitAsync(HangTimeout, TimeProvider.System)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!run.IsCompleted && ReferenceEquals(before, Volatile.Read(ref current)))
                Assert.Fail($"Seed {seed}: the parser hangs on {Describe(before)}");
        }

        var findings = await run;
        Assert.True(
            findings.Count == 0,
            $"Seed {seed}:\n{string.Join('\n', findings.Select(finding => $"{finding.Key} on {Describe(finding.Value)}"))}"
        );
    }

    /// <returns>The shortest input for each kind of failure.</returns>
    private Dictionary<string, byte[]> Fuzz(Random random, Func<int, bool> shouldContinue)
    {
        var findings = new Dictionary<string, byte[]>(StringComparer.Ordinal);
        for (var count = 0; shouldContinue(count) && findings.Count < MaxFindings; count++)
        {
            var input = new List<byte>(corpus[random.Next(corpus.Count)]);
            do Mutate(input, random);
            while (random.Next(2) == 0);
            byte[] bytes = [.. input.Take(MaxInputBytes)];
            Volatile.Write(ref current, bytes);
            if (
                FindFailure(bytes) is { } failure
                && (!findings.TryGetValue(failure, out var known) || bytes.Length < known.Length)
            )
                findings[failure] = bytes;
        }

        return findings;
    }

    private string? FindFailure(byte[] input)
    {
        var before = GC.GetAllocatedBytesForCurrentThread();
        try
        {
            parse(input);
        }
        catch (Exception e)
        {
            var frames = e.StackTrace?.Split('\n', StringSplitOptions.TrimEntries) ?? [];
            return $"{e.GetType().Name} {Array.Find(frames, frame => frame.Contains(" Dcron.", StringComparison.Ordinal))}";
        }

        return GC.GetAllocatedBytesForCurrentThread() - before > MaxAllocatedBytes
            ? $"More than {MaxAllocatedBytes >> 20} MiB allocated"
            : null;
    }

    private void Mutate(List<byte> input, Random random)
    {
        var at = random.Next(input.Count + 1);
        var length = Math.Min(input.Count - at, random.Next(1, random.Next(2) == 0 ? 3 : 40));
        var edge = EdgeCases[random.Next(EdgeCases.Length)];
        var other = corpus[random.Next(corpus.Count)];
        switch (random.Next(12))
        {
            case 0 or 1 when length > 0:
                input[at] = (byte)random.Next(256);
                break;
            case 2 when length > 0:
                input[at] ^= (byte)(1 << random.Next(8));
                break;
            case 3:
                input.RemoveRange(at, length);
                break;
            case 4:
                input.RemoveRange(at, input.Count - at);
                break;
            case 5:
                input.InsertRange(
                    at,
                    Enumerable.Repeat(input[at..(at + length)], 1 << random.Next(11)).SelectMany(part => part)
                );
                break;
            case 6:
                input.InsertRange(at, other.Skip(random.Next(other.Length)).Take(random.Next(60)));
                break;
            case 7 or 8:
                input.InsertRange(at, edge);
                break;
            default:
                input.RemoveRange(at, Math.Min(input.Count - at, random.Next(2) == 0 ? edge.Length : length));
                input.InsertRange(at, edge);
                break;
        }
    }

    private static IEnumerable<byte[]> Utf8(IEnumerable<string> texts) => texts.Select(Encoding.UTF8.GetBytes);

    private static string Describe(byte[] input) => $"{input.Length} bytes, in Base64: {Convert.ToBase64String(input)}";
}
