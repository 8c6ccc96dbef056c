using Hhs.Browser.Tests.Chromium;
using Hhs.Groups.Tests;

namespace Hhs.Browser.Tests.Engines;

/// <summary>A page believes its browser's X25519 when it makes or checks the key of a group. <see cref="EngineTests"/> checks the other browsers.</summary>
[Trait("Category", "Long")]
public sealed class EdgePointTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    [Fact(Timeout = Hang.Test)]
    public async Task Chromium_computes_the_products_of_the_edge_vectors_alone_and_in_a_batch() =>
        await CheckAsync(new ChromiumTab(await chromium.OpenAsync(await chromium.StartAsync())));

    internal static async Task CheckAsync(ITab tab)
    {
        List<string> differences = [];
        foreach (var edge in X25519Edge.All)
        {
            string outcome = await MultiplyAsync(tab, edge.Scalar, edge.Point);
            if (outcome != edge.Outcome) differences.Add($"{edge.Name}: {outcome}");
        }
        Assert.True(differences.Count == 0, string.Join('\n', differences));

        var batch = X25519Edge.All.Where(edge => edge.IsUsable).GroupBy(edge => edge.Scalar).MaxBy(edges => edges.Count())!;
        string products = await MultiplyAsync(tab, batch.Key, string.Concat(batch.Select(edge => edge.Point)));
        Assert.Equal(string.Concat(batch.Select(edge => edge.Product)), products);
    }

    private static Task<string> MultiplyAsync(ITab tab, string scalar, string points) => tab.RunAsync($$"""
        async (...texts) => {
          const [scalar, points] = texts.map(text => Uint8Array.from(text.match(/../g), digits => parseInt(digits, 16)));
          const products = new Uint8Array(points.length);
          if (!await (await import('/noble.js')).cryptoCalls().multiplyAll(scalar, points, products)) return '{{X25519Edge.Refused}}';
          return Array.from(products, byte => byte.toString(16).padStart(2, '0')).join('');
        }
        """, scalar, points);
}
