namespace Dcron.Contracts.Client;

/// <summary>A response or list item, both deserialized and as raw JSON.</summary>
public sealed class Response<T>
    where T : class
{
    private readonly ApiConnection connection;
    private T? value;

    internal Response(ApiConnection connection, JsonElement json)
    {
        this.connection = connection;
        Json = json;
    }

    /// <summary>The members known to this release, deserialized on first use.</summary>
    /// <exception cref="DcronApiException">The response does not match the contract.</exception>
    public T Value => value ??= connection.Deserialize<T>(Json);

    /// <summary>The raw response, including members added by later releases.</summary>
    public JsonElement Json { get; }

    /// <summary>The entity tag of a job's definition, for a conditional update.</summary>
    public string? ETag { get; internal init; }

    /// <summary>True if the node returned cached data because the scheduler or its journal is unavailable.</summary>
    public bool IsStale { get; internal init; }
}
