using Hhs.Browser.Tests.Chromium;
using Microsoft.AspNetCore.Http;

namespace Hhs.Browser.Tests.Engines;

/// <summary>Photos in a Firefox that resists fingerprinting, as LibreWolf does. Its canvas exports random pixels.</summary>
[Trait("Category", "Long")]
public sealed class NoisyCanvasTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    [Theory(Timeout = Hang.Test)]
    [InlineData(true, "photo.jpg original, no preview")]
    [InlineData(false, "photo.jpg redrawn, preview")]
    public async Task Only_a_faithful_canvas_redraws_a_photo_and_makes_its_preview(bool resistsFingerprinting, string expected)
    {
        var chromiumPage = await chromium.OpenAsync(await chromium.StartAsync());
        string photo = await chromiumPage.EvaluateFunctionAsync<string>(DrawPhoto);
        await using var firefox = new Firefox { MorePreferences = resistsFingerprinting ? """user_pref("privacy.resistFingerprinting", true);""" : "" };
        await firefox.StartAsync();
        await using var site = await Site.StartAsync(before: ServeSourceAsync);
        await firefox.GoToAsync(new(site.Address, "blank.html"));

        Assert.Equal(expected, await firefox.RunAsync("""
            async photo => {
              const { withoutMetadata } = await import('/group-app/photo-copy.js');
              const copy = await withoutMetadata(new File([Uint8Array.fromBase64(photo)], '52.52N at home.jpeg', { type: 'image/jpeg' }));
              const { name, preview } = await (await hhs.open({ keep: false })).attach(copy);
              return `${name} ${(await copy.bytes()).toBase64() === photo ? 'original' : 'redrawn'}, ${preview ? 'preview' : 'no preview'}`;
            }
            """, photo));
    }

    // The published module would load the whole app of a group.
    private static async Task<bool> ServeSourceAsync(HttpContext http)
    {
        if (http.Request.Path != "/group-app/photo-copy.js") return false;
        http.Response.ContentType = "text/javascript";
        await http.Response.SendFileAsync(Checkout.At("src/Tab/wwwroot/group-app/photo-copy.js"));
        return true;
    }

    // Only a large file gets a preview.
    private const string DrawPhoto = """
        async () => {
          const canvas = new OffscreenCanvas(2048, 512), grain = Uint8ClampedArray.from({ length: 4 << 20 }, () => 256 * Math.random());
          canvas.getContext('2d').putImageData(new ImageData(grain, 2048), 0, 0);
          return (await (await canvas.convertToBlob({ type: 'image/jpeg' })).bytes()).toBase64();
        }
        """;
}
