namespace Akka.Persistence.Etcd.Tests.Manual;

public sealed class PublicSurfaceSpec
{
    private readonly PublicSurface surface = new(typeof(EtcdPersistence).Assembly);

    [Fact]
    public void No_listed_public_API_is_removed() => surface.AssertNothingIsRemoved();

    [Fact]
    public void All_public_API_is_listed() => surface.AssertAllIsListed();
}
