namespace Dcron.SystemTests.EndToEnd;

/// <summary>Specs that need a real node with the default settings, and look only at their own jobs.</summary>
[CollectionDefinition(Name)]
public sealed class OneNodeCollection : ICollectionFixture<OneNode>
{
    public const string Name = "OneNode";
}
