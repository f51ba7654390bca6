namespace Dcron.SystemTests.EndToEnd;

/// <summary>Specs with one node of their own run one after the other. They wait more than they work, so others run beside them.</summary>
[CollectionDefinition(Name)]
public sealed class EndToEndCollection
{
    public const string Name = "End to end";
}

/// <summary>The same for specs with several nodes.</summary>
[CollectionDefinition(Name)]
public sealed class ClustersCollection
{
    public const string Name = "Clusters";
}
