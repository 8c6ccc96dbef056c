using System.ComponentModel;
using System.Diagnostics;
using System.Security.Cryptography;
using System.Text;
using Hhs.Actors.Configuration;
using Hhs.Actors.Settings;

namespace Hhs.Node.Commands.Nodes;

/// <summary>The systemd user service of <c>hhs sealer --install</c>. Its unit names the data folder, and contains no secret.</summary>
internal sealed class SealerService
{
    private readonly string _unit;
    private readonly bool _isInDefaultFolder;

    /// <exception cref="CommandException">This system or this folder cannot have the service.</exception>
    public SealerService(HhsSettings settings, string? configFile)
    {
        string configHome = Environment.GetFolderPath(Environment.SpecialFolder.ApplicationData, Environment.SpecialFolderOption.DoNotVerify);
        if (!OperatingSystem.IsLinux()) throw CommandException.BadInput($"--install needs Linux with systemd. {WithoutSystemd}");
        if (IdentityFile.PathOf(settings) is { } identity && IdentityFile.HasPassphrase(identity))
            throw CommandException.BadInput($"a service cannot ask for the passphrase of {identity}: give the sealer a new folder, with --data DIR");

        string folder = Path.TrimEndingDirectorySeparator(settings.DataDirectory!);
        Name = NameFor(folder);
        UnitFile = Path.Combine(configHome, "systemd", "user", $"{Name}.service");
        _isInDefaultFolder = Path.TrimEndingDirectorySeparator(configHome) == HomeFolder.Resolve("~/.config");
        string[] files = [.. FileArguments("--config", configFile), .. FileArguments("--tls-ca", settings.Tls.Ca)];
        _unit = UnitFor([.. Startable(LastingProgram()), "sealer", "--data", folder, .. files]);
    }

    public string Name { get; }

    public string UnitFile { get; }

    /// <summary>Runs work that needs the store. A running service is stopped meanwhile, and comes back even if the work fails.</summary>
    public async Task WhileStoppedAsync(Func<Task> work)
    {
        bool isRunning = File.Exists(UnitFile) && await TryRunAsync("systemctl", "--user", "is-active", Name) is null;
        if (isRunning) await SystemctlAsync("stop", Name);
        try
        {
            await work();
        }
        catch when (isRunning)
        {
            await SystemctlAsync("start", Name);
            throw;
        }
    }

    public async Task InstallAsync()
    {
        Directory.CreateDirectory(Path.GetDirectoryName(UnitFile)!);
        await File.WriteAllTextAsync(UnitFile, _unit);
        // Without lingering, a user's services run only while that user is logged in.
        string? lingerError = await TryRunAsync("loginctl", "enable-linger", Environment.UserName);
        await SystemctlAsync("daemon-reload");
        // systemd does not see an XDG_CONFIG_HOME that only the shell's profile sets. Given a path, it links the unit into its own folder.
        await SystemctlAsync("enable", "--now", _isInDefaultFolder ? Name : UnitFile);
        if (lingerError is null) return;
        throw new CommandException(ExitCode.Failed,
            $"the sealer runs, but only while you are logged in ({lingerError}). To finish, run: sudo loginctl enable-linger {Environment.UserName}");
    }

    // The command of a .NET tool can be a link into .store/hhs/VERSION. An update keeps the link, and deletes that folder.
    private static IReadOnlyList<string> LastingProgram()
    {
        if (OwnProgram.Words[^1].Split("/.store/hhs/") is not [var tools, _]) return OwnProgram.Words;
        string command = Path.Combine(tools, "hhs");
        return File.Exists(command) ? [command] : OwnProgram.Words;
    }

    // systemd refuses quotes and backslashes in a program's path, but not in its arguments.
    private static IReadOnlyList<string> Startable(IReadOnlyList<string> program) =>
        program[0].AsSpan().ContainsAny('\'', '"', '\\') ? ["/bin/sh", "-c", "exec \"$0\" \"$@\"", .. program] : program;

    private static string[] FileArguments(string option, string? file) => file is null ? [] : [option, Path.GetFullPath(file)];

    // Each folder has its own service, so that one machine can seal for several groups.
    private static string NameFor(string folder) => folder == HomeFolder.Resolve(CommandContext.SealerFolder)
        ? "hhs-sealer"
        : $"hhs-sealer-{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(folder)), 0, 4)}";

    // The unit does not wait for the network, because the node redials. The colon before the command turns off the expansion of variables.
    private static string UnitFor(string[] command)
    {
        var variables = from name in InheritedVariables
                        let value = Environment.GetEnvironmentVariable(name)
                        where !string.IsNullOrEmpty(value)
                        select Quote($"{name}={value}");
        return $"""
            # Written by 'hhs sealer --install'.
            [Unit]
            Description=Always-on sealer of Hhs.Actors

            [Service]
            Type=exec
            Environment={string.Join(' ', variables)}
            ExecStart=:{string.Join(' ', command.Select(Quote))}
            Restart=always
            RestartSec=10
            UMask=0077
            NoNewPrivileges=yes

            [Install]
            WantedBy=default.target

            """;
    }

    private static string Quote(string word)
    {
        if (word.Any(char.IsControl)) throw CommandException.BadInput($"a service cannot use '{Report.Visible(word)}', which has a control character");
        var escaped = new StringBuilder(word).Replace("\\", "\\\\").Replace("\"", "\\\"").Replace("%", "%%");
        return $"\"{escaped}\"";
    }

    private static async Task SystemctlAsync(params string[] arguments)
    {
        if (await TryRunAsync("systemctl", ["--user", .. arguments]) is not { } error) return;
        throw new CommandException(ExitCode.Failed,
            $"'systemctl --user {arguments[0]}' failed ({error}). Log in as this user, without su or sudo, and repeat the command. {WithoutSystemd}");
    }

    // Returns the program's error, or null on success.
    private static async Task<string?> TryRunAsync(string program, params string[] arguments)
    {
        try
        {
            using var process = Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true, RedirectStandardError = true })!;
            string[] output = await Task.WhenAll(process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
            await process.WaitForExitAsync();
            return process.ExitCode == 0 ? null : string.Concat(output).Trim();
        }
        catch (Win32Exception)
        {
            return $"{program} cannot be started";
        }
    }

    private const string WithoutSystemd = "Without systemd, leave out --install, and let your system start 'hhs sealer' at boot";

    // A service does not read the shell's profile, which may say where .NET and the trusted certificates are.
    private static readonly string[] InheritedVariables = ["DOTNET_ROOT", "DOTNET_ROOT_X64", "DOTNET_ROOT_ARM64", "SSL_CERT_FILE", "SSL_CERT_DIR"];
}
