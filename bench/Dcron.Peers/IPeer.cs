namespace Dcron.Peers;

/// <summary>A scheduler that runs.</summary>
internal interface IPeer
{
    /// <summary>Jobs that are due on every whole second, and do nothing but tell <see cref="Starts"/>.</summary>
    Task AddAsync(IEnumerable<string> names);
}
