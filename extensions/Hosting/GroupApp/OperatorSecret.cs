using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using Hhs.Actors.Node;
using Hhs.Replicas;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Hhs.Hosting;

/// <summary>The secret of the operator's link. It is a file in the relay's data folder, so that a script can read it, and a backup has it.</summary>
/// <remarks>A relay without a data folder gets a new secret at each start.</remarks>
internal sealed class OperatorSecret(IServiceProvider services) : IHostedService
{
    private readonly Lazy<string> _text = new(() => LoadOrCreate(services.GetRequiredService<HhsNode>().Runtime.Settings.DataDirectory));

    public string Text => _text.Value;

    public bool Matches(string given) => CryptographicOperations.FixedTimeEquals(Encoding.UTF8.GetBytes(given), Encoding.UTF8.GetBytes(Text));

    public Task StartAsync(CancellationToken cancellationToken) => Task.FromResult(Text);

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private static string LoadOrCreate(string? folder)
    {
        string secret = Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(SecretBytes));
        if (folder is null) return secret;
        string path = Path.Join(folder, FileName);

        // A crash can leave an empty or short file, which anybody could guess.
        if (File.Exists(path) && File.ReadAllText(path).Trim() is var stored && stored.Length >= secret.Length) return stored;
        var options = new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write };
        using var file = OwnerAccess.Open(path, options);
        file.Write(Encoding.ASCII.GetBytes(secret + "\n"));
        file.Flush(flushToDisk: true);
        return secret;
    }

    public const string FileName = "operator-secret";
    private const int SecretBytes = 24;
}
