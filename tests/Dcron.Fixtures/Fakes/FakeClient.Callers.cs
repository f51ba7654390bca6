using Dcron.Application.Access;

namespace Dcron.Fixtures;

// For tests that call a use case without a server.
internal sealed partial class FakeClient
{
    public CallerContext AnonymousCaller() => new(AccessSettings.Open, Tokens.Copy, Tokens.Clock);

    public GuardedClient CreateGuardedClient() => new(this, Projection, Projection, AnonymousCaller());
}
