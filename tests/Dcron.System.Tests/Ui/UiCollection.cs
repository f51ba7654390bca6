namespace Dcron.SystemTests.Ui;

/// <summary>Browser tests that share three real nodes, so each test must use its own job names.</summary>
[CollectionDefinition(Name)]
public sealed class UiCollection : ICollectionFixture<UiCluster>
{
    public const string Name = "Web UI";
}
