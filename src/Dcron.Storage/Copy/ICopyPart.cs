namespace Dcron.Storage.Copy;

/// <summary>One category of data that a store copy transfers.</summary>
internal interface ICopyPart : IAsyncDisposable
{
    string Name { get; }

    Task CopyAsync(CancellationToken cancel);

    /// <summary>Reads all copied data back and compares it with the source.</summary>
    /// <returns>A summary of the amount copied.</returns>
    /// <exception cref="StoreUnavailableException">The copy differs from the source.</exception>
    Task<string> VerifyAsync(CancellationToken cancel);

    static StoreUnavailableException CreateMismatchException(string what) =>
        new($"Verification failed: {what} differs between SQLite and the new store.");
}
