using System.Text;
using System.Text.Json;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Tests.Types.Sealed;
using Microsoft.AspNetCore.Http;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>A page decrypts the usual entries of a private object in JavaScript.</summary>
[Trait("Category", "Long")]
public sealed class ScriptCipherTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    [Fact(Timeout = Hang.Test)]
    public async Task The_script_decrypts_exactly_the_authentic_contents_in_canonical_Base64()
    {
        var random = new Random(1);
        var cases = Enumerable.Range(0, 2_000).Select(_ => NextCase(random)).ToArray();
        var page = await chromium.OpenAsync(await chromium.StartAsync());
        string[] results = await page.EvaluateFunctionAsync<string[]>("""
            async json => {
              const heap = new Uint8Array(6000);
              const { openAt } = (await import('/noble.js')).cryptoCalls({ localHeapViewU8: () => heap });
              return JSON.parse(json).map(texts => {
                const parts = texts.map(text => Uint8Array.from(atob(text), letter => letter.charCodeAt(0)));
                parts.forEach((part, i) => heap.set(part, 1000 * i));
                const isOpened = openAt(0, 1000, parts[1].length, 2000, 3000, 4000, parts[4].length, 5000, parts[5].length);
                return isOpened ? btoa(String.fromCharCode(...heap.subarray(5000, 5000 + parts[5].length))) : 'declined';
              });
            }
            """, JsonSerializer.Serialize(cases.Select(each => each.Arguments)));
        Assert.Equal(cases.Select(each => each.Expected), results);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_page_decrypts_with_the_script()
    {
        var page = await ChromiumFixture.NewPageAsync(await chromium.StartAsync());
        await using var site = await Site.StartAsync(before: ServeScriptAsync);
        await page.GoToAsync(new Uri(site.Address, "blank.html").AbsoluteUri);
        Assert.Equal("milk", await page.EvaluateFunctionAsync<string>("""
            async () => {
              const opened = new Promise(resolve => { new BroadcastChannel('opened').onmessage = event => resolve(event.data); });
              const todos = await (await hhs.open()).map('todos', { private: true });
              await todos.put('first', { title: 'milk' });
              const { title } = await todos.get('first');
              return await opened ? title : 'declined';
            }
            """));
    }

    private static async Task<bool> ServeScriptAsync(HttpContext context)
    {
        if (context.Request.Path != "/noble.js" || context.Request.Query.ContainsKey("original")) return false;
        context.Response.ContentType = "text/javascript";
        await context.Response.WriteAsync("""
            import { cryptoCalls as original } from './noble.js?original';
            export function cryptoCalls(runtime) {
              const { openAt, ...calls } = original(runtime), channel = new BroadcastChannel('opened');
              const report = result => { channel.postMessage(result); return result; };
              calls.openAt = (...addresses) => report(openAt(...addresses));
              return calls;
            }
            """);
        return true;
    }

    private static (byte[][] Arguments, string Expected) NextCase(Random random)
    {
        var (seed, id, author, salt) = (NextHash().ToBytes(), NextHash(), NextHash(), NextHash());
        var (plain, canonical) = OddContents.Next(random, OddContents.KeyOf(seed, id, author, salt));
        string text = OddContents.Respell(random, canonical);
        var texts = new[] { $"{author}", $"{salt}", text }.Select(Encoding.UTF8.GetBytes);
        byte[][] arguments = [Keyring.KeyOf(seed), KeyDerivation.InfoOf(ContentCipher.KeyLabel, id.ToBytes()), .. texts, new byte[plain.Length]];
        return (arguments, text == canonical ? Convert.ToBase64String(plain) : "declined");

        ContentHash NextHash() => ContentHash.Of(BitConverter.GetBytes(random.NextInt64()));
    }
}
