namespace Dcron.SystemTests.EndToEnd;

/// <summary>Runs most multi-process specs sequentially. The slowest specs stay outside this collection, so that the
/// collection does not finish last.</summary>
[CollectionDefinition(Name)]
public sealed class ClustersCollection
{
    public const string Name = "Clusters";
}
