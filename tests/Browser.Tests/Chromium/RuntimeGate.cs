using Hhs.Actors.Tests;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using PuppeteerSharp;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>Holds back the download of the runtime's loader, so that a page has only its stored results.</summary>
internal sealed class RuntimeGate : IStartupFilter
{
    /// <summary>A script's function that returns the text of all files with stored results.</summary>
    public const string ReadResults = """
        async function readResults() {
          try {
            let text = '';
            for await (const [name, file] of await navigator.storage.getDirectory()) {
              if (name.includes('.results@')) text += await (await file.getFile()).text();
            }
            return text;
          } catch {
            return readResults();   // the worker has changed the file meanwhile
          }
        }
        """;

    private volatile Task _released = Task.CompletedTask;

    /// <summary>Whether the loader is answered with 404.</summary>
    public bool IsMissing { get; set; }

    public static Task WhenStoredAsync(IPage page, string text) => Eventually.Holds(
        async () => (await page.EvaluateFunctionAsync<string>(ReadResults)).Contains(text, StringComparison.Ordinal), $"'{text}' is in a stored result");

    public IDisposable Hold()
    {
        var hold = new Release();
        _released = hold.Task;
        return hold;
    }

    public async Task PassAsync(HttpContext http, RequestDelegate next)
    {
        bool isLoader = http.Request.Path == "/sync/_framework/dotnet.js";
        if (isLoader) await _released;
        if (isLoader && IsMissing) http.Response.StatusCode = StatusCodes.Status404NotFound;
        else await next(http);
    }

    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app => next(app.Use(PassAsync));

    private sealed class Release() : TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously), IDisposable
    {
        public void Dispose() => TrySetResult();
    }
}
