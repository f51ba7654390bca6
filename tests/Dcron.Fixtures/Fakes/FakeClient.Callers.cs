using Dcron.Application.Access;

namespace Dcron.Fixtures;

// For tests that call a use case without a server.
internal sealed partial class FakeClient
{
    public CallerContext Anybody() => new(AccessSettings.Open, Tokens.Copy, Tokens.Clock);

    public GuardedClient Guarded() => new(this, Projection, Projection, Anybody());
}
