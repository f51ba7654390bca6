namespace Dcron.Actors.Tests;

/// <summary>Long test kit timeouts for busy machines. They cost nothing when the expected message arrives
/// promptly.</summary>
internal static class LongTimeouts
{
    public const string Settings =
        "akka.test { startup-timeout = 60s, single-expect-default = 60s, default-timeout = 60s, filter-leeway = 60s }\n";
}
