using Xunit.v3;

namespace Dcron.Testing;

/// <summary>Marks tests that start a node, a server or a browser, or need a tool beyond the SDK. <c>./build.sh test</c>
/// leaves them out, and <c>./build.sh test all</c> runs them. On a collection definition or an assembly it marks every
/// test in it.</summary>
[AttributeUsage(AttributeTargets.Assembly | AttributeTargets.Class | AttributeTargets.Method)]
public sealed class SystemTestAttribute : Attribute, ITraitAttribute
{
    public IReadOnlyCollection<KeyValuePair<string, string>> GetTraits() => [new("tier", "system")];
}
