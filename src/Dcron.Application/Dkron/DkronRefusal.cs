using Dcron.Application.Errors;

namespace Dcron.Application.Dkron;

/// <summary>An error with the text and status code that Dkron would return.</summary>
public sealed class DkronRefusal(string text, int status = 400)
    : RefusalException(ProblemKind.BadRequest with { Status = status }, text);
