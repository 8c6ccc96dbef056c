using System.Collections.Concurrent;
using Hhs.Actors.Tests;
using PuppeteerSharp;

namespace Hhs.Browser.Tests.Blazor;

/// <summary>A tab with the app tests/Support/BlazorLab. Disposing of it closes the tab.</summary>
internal sealed class LabPage : IAsyncDisposable
{
    public LabPage(IPage page)
    {
        Page = page;
        page.Console += (_, line) => Console.Enqueue(line.Message.Text);
        page.PageError += (_, error) => Console.Enqueue(error.Message);
    }

    public IPage Page { get; }

    /// <summary>The lines of the browser's console.</summary>
    public ConcurrentQueue<string> Console { get; } = new();

    public async Task GoToAsync(Uri address)
    {
        await Page.GoToAsync(address.AbsoluteUri);
        await WhenReadyAsync();
    }

    public async Task ReloadAsync()
    {
        await Page.ReloadAsync();
        await WhenReadyAsync();
    }

    /// <summary>Waits until the app takes calls.</summary>
    public Task WhenReadyAsync() => ShowsAsync("#ready", "Ready");

    /// <summary>Calls a <c>[JSInvokable]</c> method of the app. Its arguments and its result travel as JSON.</summary>
    public Task<T> CallAsync<T>(string method, params object?[] arguments) => Page.EvaluateFunctionAsync<T>(Call, [method, .. arguments!]);

    /// <inheritdoc cref="CallAsync{T}"/>
    public Task CallAsync(string method, params object?[] arguments) => Page.EvaluateFunctionAsync(Call, [method, .. arguments!]);

    /// <summary>Calls a method that must throw, and returns the exception's type, message and stack trace.</summary>
    public async Task<string> FailureOfAsync(string method, params object?[] arguments) =>
        (await Assert.ThrowsAsync<EvaluationFailedException>(() => CallAsync(method, arguments))).Message;

    /// <summary>Repeats a call until its result begins with a text.</summary>
    public Task ReturnsAsync(string start, string method, params object?[] arguments) =>
        WaitAsync(() => CallAsync<string>(method, arguments), result => result.StartsWith(start, StringComparison.Ordinal), $"{method} returns '{start}'");

    /// <summary>Waits until an element has a text. It makes no call of the peer.</summary>
    public Task ShowsAsync(string selector, string text) => WaitAsync(() => TextAsync(selector), shown => shown == text, $"{selector} shows '{text}'");

    public Task<string> TextAsync(string selector) =>
        Page.EvaluateFunctionAsync<string>("selector => document.querySelector(selector)?.textContent ?? ''", selector);

    public async ValueTask DisposeAsync()
    {
        if (!Page.IsClosed && Page.Browser.IsConnected) await Page.CloseAsync();
    }

    private async Task WaitAsync(Func<Task<string>> read, Func<string, bool> isExpected, string what)
    {
        string last = "";
        try
        {
            await Eventually.Holds(async () => isExpected(last = await read()), what);
        }
        catch (Xunit.Sdk.TrueException late)
        {
            Assert.Fail($"{late.Message}. The last result was '{last}'. The console has:\n{string.Join('\n', Console.TakeLast(20))}");
        }
    }

    /// <summary>The script that calls a method of the app.</summary>
    public const string Call = "(method, ...values) => DotNet.invokeMethodAsync('Hhs.BlazorLab', method, ...values)";
}
