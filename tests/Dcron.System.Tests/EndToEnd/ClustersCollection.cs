namespace Dcron.SystemTests.EndToEnd;

/// <summary>Runs most multi-process specs sequentially. The longest stay outside the collection, so that it does not
/// finish last.</summary>
[CollectionDefinition(Name)]
public sealed class ClustersCollection
{
    public const string Name = "Clusters";
}
