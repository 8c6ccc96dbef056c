using System.Diagnostics;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>Vite's development server on a free port, for an app in a temporary folder that has hhs-actors and the test libraries installed.</summary>
internal sealed class ViteServer : IAsyncDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("hhs-vite");
    private Process? _process;

    /// <summary>Starts the server with the texts of vite.config.js and main.jsx, and returns its address.</summary>
    public async Task<string> StartAsync(string config, string main)
    {
        InstallPackages();
        await File.WriteAllTextAsync(At("app/package.json"), """{ "type": "module" }""");
        await File.WriteAllTextAsync(At("app/index.html"), """<!DOCTYPE html><div id="root"></div><script type="module" src="/main.jsx"></script>""");
        await File.WriteAllTextAsync(At("app/vite.config.js"), config);
        await File.WriteAllTextAsync(At("app/main.jsx"), main);
        await File.WriteAllTextAsync(At("app/start.js"), StartScript);
        _process = Process.Start(new ProcessStartInfo("node", ["start.js"])
        {
            WorkingDirectory = At("app"), RedirectStandardInput = true, RedirectStandardOutput = true, RedirectStandardError = true,
        })!;
        var errors = _process.StandardError.ReadToEndAsync();
        return await _process.StandardOutput.ReadLineAsync() ?? throw new InvalidOperationException($"Vite did not start: {await errors}");
    }

    public async ValueTask DisposeAsync()
    {
        if (_process is not null)
        {
            _process.Kill(entireProcessTree: true);
            await _process.WaitForExitAsync();
            _process.Dispose();
        }
        _folder.Delete(recursive: true);
    }

    // The shared libraries lie one folder above the app, so that Vite writes its cache into the app's own node_modules.
    private void InstallPackages()
    {
        Directory.CreateSymbolicLink(At("node_modules"), Checkout.At("artifacts/libraries/node_modules"));
        string package = Directory.CreateDirectory(At("app/node_modules/hhs-actors")).FullName;
        foreach (string file in Directory.GetFiles(Site.Folder!, "*.js").Append(Checkout.At("src/Tab/npm/package.json")))
            File.Copy(file, Path.Combine(package, Path.GetFileName(file)));
    }

    private string At(string path) => Path.Combine(_folder.FullName, path);

    // Vite's own listen() takes port 0 for its default port. The option "esbuild" stands in for the React plugin, which also pre-bundles the JSX runtime.
    private const string StartScript = """
        import { createServer } from 'vite';
        const { httpServer } = await createServer({
          logLevel: 'error', server: { watch: null }, esbuild: { jsx: 'automatic' }, optimizeDeps: { include: ['react/jsx-dev-runtime'] },
        });
        httpServer.listen(0, '127.0.0.1', () => console.log(`http://127.0.0.1:${httpServer.address().port}`));
        process.stdin.on('end', () => process.exit()).resume();
        """;
}
