using Hhs.Actors.Node;
using Microsoft.AspNetCore.Diagnostics;
using Microsoft.AspNetCore.Http;

namespace Hhs.Hosting;

/// <summary>Turns an <see cref="HhsException"/> into a 400 or 503 response with the reason, in web apps that call <c>app.UseExceptionHandler()</c>.</summary>
internal sealed class RefusalHandler : IExceptionHandler
{
    public async ValueTask<bool> TryHandleAsync(HttpContext httpContext, Exception exception, CancellationToken cancellationToken)
    {
        if (exception is not HhsException refused) return false;
        bool isTransient = refused.Why.Code is RejectCode.Declined or RejectCode.NotStored or RejectCode.TimedOut;
        int status = isTransient ? StatusCodes.Status503ServiceUnavailable : StatusCodes.Status400BadRequest;
        await Results.Problem(refused.Message, statusCode: status).ExecuteAsync(httpContext).ConfigureAwait(false);
        return true;
    }
}
