namespace Dcron.SystemTests.EndToEnd;

/// <summary>Most specs with several node processes run one after the other. The longest run beside them, so that this queue does not end last.</summary>
[CollectionDefinition(Name)]
public sealed class ClustersCollection
{
    public const string Name = "Clusters";
}
