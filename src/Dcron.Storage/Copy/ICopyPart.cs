using Dcron.Actors.Protocol;

namespace Dcron.Storage.Copy;

/// <summary>One kind of thing that a node keeps.</summary>
internal interface ICopyPart : IAsyncDisposable
{
    string Name { get; }

    Task WriteAsync(CancellationToken cancel);

    /// <summary>Reads all of it back, and holds it against the source.</summary>
    /// <returns>How much it is, in words.</returns>
    /// <exception cref="StoreUnavailableException">Something differs.</exception>
    Task<string> CheckAsync(CancellationToken cancel);

    static StoreUnavailableException Differs(string what) => new($"Verification failed: {what} differs between SQLite and the new store.");
}
