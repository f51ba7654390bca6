namespace Dcron.Peers;

/// <summary>A running third-party scheduler.</summary>
internal interface IPeer
{
    /// <summary>Adds jobs that are due every second and only record their start in <see cref="Starts"/>.</summary>
    Task AddAsync(IEnumerable<string> names);
}
