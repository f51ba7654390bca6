namespace Dcron.Core.Changes;

/// <summary>An owner on one line: <c>Ops &lt;ops@example.org&gt;</c>, either part alone, or <c>none</c>.</summary>
public static class OwnerText
{
    /// <summary>Parses the line into the owner object of a job document.</summary>
    public static JsonObject Parse(string line) =>
        line.Split(['<', '>'], StringSplitOptions.TrimEntries) switch
        {
            ["none"] => new JsonObject(),
            [var name, var email, ""] => new JsonObject { ["name"] = name, ["email"] = email },
            _ => new JsonObject { [line.Contains('@') && !line.Contains(' ') ? "email" : "name"] = line },
        };
}
