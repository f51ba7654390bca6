namespace Dcron.Application.Audit;

/// <summary>An answer that the audit log records as a failure.</summary>
public interface IRefusal
{
    string Detail { get; }
}
