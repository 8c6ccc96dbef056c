using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Hhs.Hosting.Tests;

internal sealed record Todo(string Text, bool Done);

/// <summary>Hosts as apps make them, with a log that can be read.</summary>
internal static class TestHost
{
    /// <summary>A host with a map of to-dos, whose node has these keys and values.</summary>
    public static HostApplicationBuilder Builder(params (string Key, string Value)[] settings)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.Configuration.AddInMemoryCollection(settings.Select(s => KeyValuePair.Create<string, string?>($"Hhs:{s.Key}", s.Value)));
        builder.Services.AddSingleton<HostLog>().AddSingleton<ILoggerProvider>(services => services.GetRequiredService<HostLog>());
        builder.Services.AllowMemoryStore().AddHhs(builder.Configuration.GetSection("Hhs")).AddMap<Todo>("todos");
        return builder;
    }

    /// <summary>A host that has started.</summary>
    public static async Task<IHost> StartAsync(params (string Key, string Value)[] settings)
    {
        var host = Builder(settings).Build();
        await host.StartAsync(TestContext.Current.CancellationToken);
        return host;
    }
}

/// <summary>What a host has logged.</summary>
internal sealed class HostLog : ILoggerProvider
{
    private readonly List<(string Category, LogLevel Level, string Text)> _lines = [];

    public IReadOnlyList<(string Category, LogLevel Level, string Text)> Lines { get { lock (_lines) return [.. _lines]; } }

    public ILogger CreateLogger(string categoryName) => new Logger(categoryName, this);

    public void Dispose() { }

    private sealed class Logger(string category, HostLog log) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state) where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            lock (log._lines) log._lines.Add((category, logLevel, formatter(state, exception)));
        }
    }
}

/// <summary>A data folder that is gone after the test.</summary>
internal sealed class DataFolder : IDisposable
{
    public string Path { get; } = Directory.CreateTempSubdirectory("hhs-hosting-").FullName;

    public void Dispose() => Directory.Delete(Path, recursive: true);
}
