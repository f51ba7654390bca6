using System.Text.Json;

namespace Dcron.Contracts.Client;

/// <summary>A response, or one item of a list: as a record, and as the server sent it.</summary>
public sealed class Response<T>
    where T : class
{
    private readonly ApiConnection connection;
    private T? value;

    internal Response(ApiConnection connection, JsonElement json) => (this.connection, Json) = (connection, json);

    /// <summary>The members that this release knows. They are read on first use.</summary>
    /// <exception cref="DcronApiException">The response does not fit the contract.</exception>
    public T Value => value ??= connection.Deserialize<T>(Json);

    /// <summary>All of the response, including members that a later release has added.</summary>
    public JsonElement Json { get; }

    /// <summary>The entity tag of a job's definition, for a conditional update.</summary>
    public string? ETag { get; internal init; }

    /// <summary>The node answered with what it last heard, because the scheduler or its journal is unavailable.</summary>
    public bool IsStale { get; internal init; }
}
