namespace Dcron.SystemTests.Ui;

/// <summary>What a person does in a browser, on three real nodes that all these specs share: each uses jobs of its own names.</summary>
[CollectionDefinition(Name)]
public sealed class UiCollection : ICollectionFixture<UiCluster>
{
    public const string Name = "Web UI";
}
