namespace Dcron.Application.Dkron;

/// <summary>A request is refused, with a text for its answer.</summary>
public sealed class DkronRefusal(string text, int status = 400) : Exception(text)
{
    public int Status => status;
}
