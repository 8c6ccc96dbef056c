using System.IO.Compression;
using System.Security.Cryptography;
using Hhs.Browser.Tests.Chromium;
using static Hhs.Repository.Tests.Repository;

namespace Hhs.Packages.Tests;

/// <summary>The steps of docs/platforms/blazor.md: the SDK's template gets one package, one registration and the manual's component.</summary>
[Collection(Packed.Collection)]
[Trait("Category", "Long")]
public sealed class BlazorPackageTests(Packed packed, SharedChromium chromium)
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_new_Blazor_app_with_the_package_works_with_dotnet_run_and_offline_when_it_is_published()
    {
        Assert.SkipWhen(SharedChromium.Executable is null, "no Chromium is installed");
        await CreateAsync(App, "--pwa", "--empty");
        await AddPackageAsync(App);
        await using (var app = new SampleApp(packed.Outside.Start(Outside.Dotnet, packed.Outside.At(App), "run", "--urls", "http://127.0.0.1:0")))
        {
            await using var developer = await Visitor.StartAsync(chromium);
            await developer.Page.GoToAsync(await app.ReadBehindAsync("Now listening on: "));
            await AddAsync(developer, 1);
        }

        await packed.Outside.DotnetAsync(App, "publish", "-o", packed.Outside.At("blazor-site"), "-p:CompressionEnabled=false");
        AssertTrimmed(packed.Outside.At("blazor-site"));
        await using var visitor = await Visitor.StartAsync(chromium);
        await using (var site = await Site.StartAsync(folder: packed.Outside.At("blazor-site/wwwroot"), before: context =>
        {
            context.Response.Headers.CacheControl = "no-store";   // so only the service worker can answer offline
            return Task.FromResult(false);
        }))
        {
            await visitor.Page.GoToAsync($"{site.Address}");
            await AddAsync(visitor, 1);
            await visitor.UntilAsync("navigator.serviceWorker.getRegistration().then(registration => registration?.active?.state === 'activated')");
        }
        await visitor.Page.ReloadAsync();
        await AddAsync(visitor, 2);
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Release")]
    public async Task The_package_adds_at_most_1_500_000_bytes_with_Brotli_to_an_empty_app()
    {
        const string Sized = "BlazorSized";
        await CreateAsync(Sized, "--empty");
        var empty = await PublishAsync("blazor-empty");
        await AddPackageAsync(Sized);
        var sized = await PublishAsync("blazor-sized");
        // Brotli is slow, so the files that both sites have are left out.
        long added = sized.ExceptBy(empty.Select(ContentOf), ContentOf).Sum(BrotliLengthOf)
            - empty.ExceptBy(sized.Select(ContentOf), ContentOf).Sum(BrotliLengthOf);
        TestContext.Current.TestOutputHelper!.WriteLine($"the package adds {added} bytes");
        Assert.InRange(added, 1, 1_500_000);

        async Task<byte[][]> PublishAsync(string site)
        {
            await packed.Outside.DotnetAsync(Sized, "publish", "-o", packed.Outside.At(site), "-p:CompressionEnabled=false");
            var files = Directory.GetFiles(packed.Outside.At($"{site}/wwwroot"), "*", SearchOption.AllDirectories);
            return [.. files.Where(file => Path.GetExtension(file) is ".js" or ".wasm").Select(File.ReadAllBytes)];
        }
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Release")]
    public async Task An_app_that_uses_BouncyCastle_itself_keeps_its_default_random_generator()
    {
        const string User = "BlazorCrypto", Use = "Console.WriteLine(Org.BouncyCastle.Crypto.CryptoServicesRegistrar.GetSecureRandom().Next());\n";
        await CreateAsync(User, "--empty");
        await AddPackageAsync(User, Use);

        await packed.Outside.DotnetAsync(User, "publish", "-o", packed.Outside.At("blazor-crypto"), "-p:CompressionEnabled=false");

        Assert.True(HasDefaultRandom(packed.Outside.At("blazor-crypto")));
    }

    private static bool HasDefaultRandom(string site) =>
        File.ReadAllBytes(Directory.GetFiles(site, "BouncyCastle*.wasm", SearchOption.AllDirectories).Single())
            .AsSpan().IndexOf("DigestRandomGenerator"u8) >= 0;

    private static string ContentOf(byte[] file) => Convert.ToHexString(SHA256.HashData(file));

    private static long BrotliLengthOf(byte[] file)
    {
        byte[] compressed = new byte[BrotliEncoder.GetMaxCompressedLength(file.Length)];
        Assert.True(BrotliEncoder.TryCompress(file, compressed, out int length, quality: 11, window: 22));
        return length;
    }

    private async Task CreateAsync(string app, params string[] options)
    {
        // NU1603: the feed lacks the version of Blazor that the SDK's template names, and gives a newer one.
        string properties = Packed.Strict.Replace("<NuGetAudit>", "<NoWarn>NU1603</NoWarn><NuGetAudit>", StringComparison.Ordinal);
        packed.Outside.Write($"{app}/Directory.Build.props", properties);
        await packed.Outside.DotnetAsync(app, ["new", "blazorwasm", .. options, "--no-restore", "--debug:custom-hive", packed.Outside.At("blazor-hive")]);
        // Not every feed has the template's development server, so its predecessor serves "dotnet run".
        string project = await File.ReadAllTextAsync(packed.Outside.At($"{app}/{app}.csproj"));
        packed.Outside.Write($"{app}/{app}.csproj", project.Replace("Components.Gateway", "Components.WebAssembly.DevServer", StringComparison.Ordinal));
    }

    private async Task AddPackageAsync(string app, string code = "")
    {
        await packed.Outside.DotnetAsync(app, "add", "package", "Hhs.Blazor", "--version", packed.Packages["Hhs.Blazor"].Text("version"), "--no-restore");
        string program = await File.ReadAllTextAsync(packed.Outside.At($"{app}/Program.cs"));
        packed.Outside.Write($"{app}/Program.cs", program.Insert(program.IndexOf("await builder.Build()", StringComparison.Ordinal), Registration + code));
        packed.Outside.Write($"{app}/Pages/Home.razor", Read("tests/Packages.Tests/Blazor/Home.razor"));
    }

    // The package's targets remove SQLite and our debug symbols, and leave the app's own symbols alone.
    private static void AssertTrimmed(string site)
    {
        FileInfo[] files = new DirectoryInfo(site).GetFiles("*", SearchOption.AllDirectories);
        Assert.DoesNotContain(files, file => file.Name.Contains("sqlite", StringComparison.OrdinalIgnoreCase));
        Assert.Equal([false], HaveSymbols("Hhs.").Distinct());
        Assert.Equal([true], HaveSymbols(App));
        Assert.False(HasDefaultRandom(site));

        IEnumerable<bool> HaveSymbols(string name) => files.Where(file => file.Name.StartsWith(name, StringComparison.Ordinal) && file.Extension == ".wasm")
            .Select(file => File.ReadAllBytes(file.FullName).AsSpan().IndexOf(".pdb\0"u8) >= 0);
    }

    private static async Task AddAsync(Visitor visitor, int total)
    {
        await visitor.UntilAsync("!!document.querySelector('#add')");
        await visitor.Page.EvaluateExpressionAsync("document.querySelector('#add').click()");
        await visitor.UntilAsync($"[...document.querySelectorAll('p')].filter(row => row.textContent === 'bread').length === {total}");
    }

    private const string App = "BlazorTodos";

    private const string Registration = """
        builder.Services.AddHhsPeer(_ => new() { Folder = "todos" });

        """;
}
