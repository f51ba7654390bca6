namespace Dcron.SystemTests.EndToEnd;

/// <summary>Specs that share a real node with the default settings. Each must use only its own jobs.</summary>
[CollectionDefinition(Name)]
public sealed class OneNodeCollection : ICollectionFixture<OneNode>
{
    public const string Name = "OneNode";
}
