using CsCheck;

namespace Dcron.Testing;

/// <summary>How much random input the tests use. By default, simulations and fuzzers run a tenth of their cases.
/// <c>TEST_DEPTH=ci</c> runs four tenths, <c>full</c> runs all, and <c>explore</c> also draws new seeds. Otherwise
/// every run has the same input.</summary>
public static class TestDepth
{
    private static readonly string? Level = Environment.GetEnvironmentVariable("TEST_DEPTH");

    public static bool IsExploring => Level == "explore";

    /// <summary>Scales a case count, or a minimum that the cases must reach, to this run's depth.</summary>
    public static int Scale(int full) =>
        Level switch
        {
            "full" or "explore" => full,
            "ci" => full * 4 / 10,
            _ => full / 10,
        };

    /// <summary>Makes the generator deterministic. Call it before <c>Sample</c>, whose <c>seed</c> parameter fixes only
    /// the first value.</summary>
    public static Gen<T> Seeded<T>(this Gen<T> values) => IsExploring ? values : new SeededGen<T>(values);

    private sealed class SeededGen<T>(Gen<T> values) : Gen<T>
    {
        private uint count;

        public override T Generate(PCG pcg, Size? min, out Size size)
        {
            var number = Interlocked.Increment(ref count);
            // Spread the seed over all bits: PCG's first output from a small state is not random.
            return values.Generate(new PCG(number, unchecked(number * 0x9E3779B97F4A7C15)), min, out size);
        }
    }
}
