using System.Runtime.CompilerServices;
using System.Text.Json;
using Microsoft.JSInterop;

namespace Hhs.Samples.Blazor;

/// <summary>The options of <c>open</c> in hhs.d.ts. An address is <c>KEYID@wss://HOST</c>, as a relay prints it.</summary>
public sealed record HhsOptions(string Store, string[] Peers, string[] Via);

/// <summary>The browser's store. Calls that hhs.js refuses throw a <see cref="JSException"/>.</summary>
public sealed class HhsStore(IJSRuntime js, HhsOptions options)
{
    private Task<IJSObjectReference>? _hhs;

    /// <summary>Opens your own map of this name, or the map of an invitation.</summary>
    public async Task<HhsMap<T>> OpenMapAsync<T>(string name, string? invitation = null) where T : notnull
    {
        var hhs = await (_hhs ??= OpenAsync());
        return new(js, await hhs.InvokeAsync<IJSObjectReference>("map", name, new { invitation }));
    }

    // Blazor and hhs.js each have a folder _framework, so hhs.js lies in a subfolder.
    private async Task<IJSObjectReference> OpenAsync()
    {
        await using var module = await js.InvokeAsync<IJSObjectReference>("import", "./hhs/hhs.js");
        return await module.InvokeAsync<IJSObjectReference>("open", options);
    }
}

/// <summary>A replicated map of your own class. A write returns when it is on the disk.</summary>
public sealed class HhsMap<T>(IJSRuntime js, IJSObjectReference map) where T : notnull
{
    /// <summary>Adds an item, and returns its new key.</summary>
    public ValueTask<string> AddAsync(T item) => map.InvokeAsync<string>("add", item);

    /// <summary>Writes only the given properties, such as <c>new { Done = true }</c>, so edits of the others merge.</summary>
    public ValueTask<bool> UpdateAsync(string key, object properties) => map.InvokeAsync<bool>("update", key, properties);

    public ValueTask<bool> RemoveAsync(string key) => map.InvokeAsync<bool>("remove", key);

    public ValueTask<string> InviteAsync() => map.InvokeAsync<string>("invite");

    /// <summary>All items by their keys, now and after each change, until <paramref name="cancel"/> ends the loop.</summary>
    public async IAsyncEnumerable<Dictionary<string, T>> WatchAsync([EnumeratorCancellation] CancellationToken cancel = default)
    {
        await using var ending = await js.InvokeConstructorAsync("AbortController");
        await using var signal = await ending.GetValueAsync<IJSObjectReference>("signal");
        await using var states = await map.InvokeAsync<IJSObjectReference>("watch", new { signal });
        try
        {
            while (true)
            {
                await using var next = await states.InvokeAsync<IJSObjectReference>("next", cancel);
                if (await next.GetValueAsync<bool>("done")) yield break;
                await using var all = await next.GetValueAsync<IJSObjectReference>("value");
                yield return Readable(await js.InvokeAsync<Dictionary<string, JsonElement>>("Object.fromEntries", all));
            }
        }
        finally
        {
            await ending.InvokeVoidAsync("abort");
        }
    }

    // Another app may have written an item of another shape. That must not hide the rest.
    private static Dictionary<string, T> Readable(Dictionary<string, JsonElement> stored)
    {
        var items = new Dictionary<string, T>();
        foreach (var (key, json) in stored)
        {
            try
            {
                if (json.Deserialize<T>(JsonSerializerOptions.Web) is { } item) items[key] = item;
            }
            catch (JsonException) { }
        }
        return items;
    }
}
