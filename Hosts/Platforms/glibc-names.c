// What Debian's libstdc++, libgcc and OpenSSL need of glibc, and musl lacks. Only for `./actorudp platforms`. ActorUdp calls
// none of it.
#define _GNU_SOURCE
#include <link.h>
#include <pthread.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <time.h>

char __libc_single_threaded = 0;

// libgcc has these only with a version, which musl doesn't look up.
unsigned int __cpu_model[4];
int __cpu_indicator_init(void) { return 0; }

// .NET learns of a thread's end from the destructor of a thread's variable. The last one that was added runs first.
struct ending { void (*destructor)(void *); void *object; struct ending *next; };
static pthread_key_t endings;

static void end_thread(void *first)
{
    for (struct ending *ending = first, *next; ending; ending = next) {
        ending->destructor(ending->object);
        next = ending->next;
        free(ending);
    }
}

__attribute__((constructor)) static void create_endings(void) { pthread_key_create(&endings, end_thread); }

int __cxa_thread_atexit_impl(void (*destructor)(void *), void *object, void *library)
{
    struct ending *ending = malloc(sizeof *ending);
    *ending = (struct ending) { destructor, object, pthread_getspecific(endings) };
    return pthread_setspecific(endings, ending);
}

size_t __strftime_l(char *text, size_t size, const char *format, const struct tm *time, locale_t locale)
{
    return strftime_l(text, size, format, time, locale);
}

uint32_t arc4random(void)
{
    uint32_t value = 0;
    getrandom(&value, sizeof value, 0);
    return value;
}

// The variants with a check of the target's size.
void *__memcpy_chk(void *target, const void *source, size_t count, size_t size) { return memcpy(target, source, count); }
void *__memset_chk(void *target, int value, size_t count, size_t size) { return memset(target, value, count); }
char *__strcat_chk(char *target, const char *source, size_t size) { return strcat(target, source); }
long __fdelt_chk(long descriptor) { return descriptor / 64; }
void __syslog_chk(int priority, int flag, const char *format, ...) {}
int __vfprintf_chk(FILE *file, int flag, const char *format, va_list values) { return vfprintf(file, format, values); }

int __fprintf_chk(FILE *file, int flag, const char *format, ...)
{
    va_list values;
    va_start(values, format);
    int result = vfprintf(file, format, values);
    va_end(values);
    return result;
}

int __sprintf_chk(char *target, int flag, size_t size, const char *format, ...)
{
    va_list values;
    va_start(values, format);
    int result = vsprintf(target, format, values);
    va_end(values);
    return result;
}

// OpenSSL then has no asynchronous jobs.
int getcontext(void *context) { return -1; }
int setcontext(const void *context) { return -1; }
void makecontext(void *context, void (*function)(void), int count, ...) {}

// For exceptions of C++: finds the table for unwinding in the library with an address.
struct found { uint64_t flags; void *start, *end, *map, *table; };
struct search { uintptr_t address; struct found *result; };

static int examine(struct dl_phdr_info *library, size_t size, void *data)
{
    struct search *search = data;
    int contains = 0;
    search->result->table = NULL;
    for (const Elf64_Phdr *part = library->dlpi_phdr; part < library->dlpi_phdr + library->dlpi_phnum; part++) {
        uintptr_t start = library->dlpi_addr + part->p_vaddr;
        contains |= part->p_type == PT_LOAD && search->address - start < part->p_memsz;
        if (part->p_type == PT_GNU_EH_FRAME)
            search->result->table = (void *)start;
    }
    return contains;
}

int _dl_find_object(void *address, struct found *result)
{
    struct search search = { (uintptr_t)address, result };
    return dl_iterate_phdr(examine, &search) ? 0 : -1;
}
