using Hhs.Browser.Tests.Chromium;
using Hhs.Groups;
using Hhs.Model;
using Hhs.Model.Tests.Identity;

namespace Hhs.Browser.Tests.Engines;

/// <summary>A page believes its browser's Ed25519 if that accepts a signature. <see cref="EngineTests"/> checks the other browsers.</summary>
[Trait("Category", "Long")]
public sealed class EdgeSignatureTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    [Fact(Timeout = Hang.Test)]
    public async Task Chromium_accepts_no_submitted_signature_that_a_node_refuses() =>
        await CheckAsync(new ChromiumTab(await chromium.OpenAsync(await chromium.StartAsync())));

    internal static async Task CheckAsync(ITab tab)
    {
        Assert.Equal("1", await VerifyAsync(tab, EdgeSignatures.Honest));
        foreach (var edge in EdgeSignatures.All.Where(edge => Ed25519.MayDelegate(edge.Key, edge.Signature)))
        {
            if (await VerifyAsync(tab, edge) != "1") continue;
            Assert.True(new SignatureCheck(edge.Key, edge.Message, edge.Signature).IsValid, Convert.ToHexString(edge.Signature));
        }
    }

    private static Task<string> VerifyAsync(ITab tab, EdgeSignatures.Signed signed) => tab.RunAsync("""
        async (...texts) => {
          const [key, signature, message] = texts.map(text => Uint8Array.from(atob(text), letter => letter.charCodeAt(0)));
          return (await import('/noble.js')).cryptoCalls().verify(key, signature, message, [message.length]);
        }
        """, Convert.ToBase64String(signed.Key.Key.Span), Convert.ToBase64String(signed.Signature), Convert.ToBase64String(signed.Message));
}
