using Dcron.Application.Errors;
using Dcron.Contracts.Errors;

namespace Dcron.Application.Dkron;

/// <summary>A refusal with the text and the status that Dkron answers with.</summary>
public sealed class DkronRefusal(string text, int status = 400) : RefusalException(ProblemKind.BadRequest with { Status = status }, text);
