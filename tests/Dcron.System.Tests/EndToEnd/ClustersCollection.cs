namespace Dcron.SystemTests.EndToEnd;

/// <summary>Specs with several node processes run one after the other, beside the cheaper specs.</summary>
[CollectionDefinition(Name)]
public sealed class ClustersCollection
{
    public const string Name = "Clusters";
}
